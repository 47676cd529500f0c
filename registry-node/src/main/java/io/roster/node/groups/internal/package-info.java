/** What topics offer to the other parts of a node. */
@NullMarked
package io.roster.node.groups.internal;

import org.jspecify.annotations.NullMarked;
