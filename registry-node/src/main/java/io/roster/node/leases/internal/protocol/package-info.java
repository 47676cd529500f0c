/** The protocol that hosts and replicates the leases of clients. Start at {@code ClientLeases}. */
@NullMarked
package io.roster.node.leases.internal.protocol;

import org.jspecify.annotations.NullMarked;
