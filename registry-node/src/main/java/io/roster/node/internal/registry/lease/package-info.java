/** The protocol that hosts and replicates the leases of clients. Start at {@code ClientLeases}. */
@NullMarked
package io.roster.node.internal.registry.lease;

import org.jspecify.annotations.NullMarked;
