/** The partition drill with leases of programs outside the cluster. Start at {@code LeaseDrill}. */
@NullMarked
package io.roster.testkit.drill.internal.lease;

import org.jspecify.annotations.NullMarked;
