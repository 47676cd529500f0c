/** Internal: the meters that the parts of a node record. */
@NullMarked
package io.roster.node.internal.metrics;

import org.jspecify.annotations.NullMarked;
