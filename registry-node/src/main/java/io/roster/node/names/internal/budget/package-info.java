/** Keeps names, leases and groups within the smallest heap of the cluster. */
@NullMarked
package io.roster.node.names.internal.budget;

import org.jspecify.annotations.NullMarked;
