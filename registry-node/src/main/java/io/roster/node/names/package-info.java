/** Cluster-wide process names; start with {@link io.roster.node.names.GlobalNames}. */
@NullMarked
package io.roster.node.names;

import org.jspecify.annotations.NullMarked;
