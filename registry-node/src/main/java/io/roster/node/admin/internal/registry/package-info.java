/** The admin routes for names, processes, leases, locks, groups and topics. */
@NullMarked
package io.roster.node.admin.internal.registry;

import org.jspecify.annotations.NullMarked;
