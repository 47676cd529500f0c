/** Cluster-wide locks with fencing tokens, built on global names. */
@NullMarked
package io.roster.node.locks;

import org.jspecify.annotations.NullMarked;
