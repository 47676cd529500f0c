/** How the leases of one client share its connection. */
@NullMarked
package io.roster.net.internal.lease;

import org.jspecify.annotations.NullMarked;
