/** Many leases through many faults. Start at {@code FleetDrill}. */
@NullMarked
package io.roster.testkit.drill.internal.fleet;

import org.jspecify.annotations.NullMarked;
