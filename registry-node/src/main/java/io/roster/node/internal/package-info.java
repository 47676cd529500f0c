/** Internal: the list of a node's parts, and their shutdown. */
@NullMarked
package io.roster.node.internal;

import org.jspecify.annotations.NullMarked;
