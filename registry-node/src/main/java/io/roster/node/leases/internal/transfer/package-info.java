/** Copies the names that another node lacks of the record of a lease. */
@NullMarked
package io.roster.node.leases.internal.transfer;

import org.jspecify.annotations.NullMarked;
