/** The commands for names, locks, leases, topics and conflicts. */
@NullMarked
package io.roster.node.cli.internal.registry;

import org.jspecify.annotations.NullMarked;
