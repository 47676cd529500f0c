/**
 * Carries calls and casts from a reference to the mailbox of a worker. Start at {@code RoutedRef}.
 */
@NullMarked
package io.roster.node.fleet.internal.host.routing;

import org.jspecify.annotations.NullMarked;
