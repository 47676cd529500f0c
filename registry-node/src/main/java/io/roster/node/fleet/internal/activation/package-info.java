/**
 * One worker from the load of its row to its exit, without threads or clocks of its own. Start at
 * {@link io.roster.node.fleet.internal.activation.Activation}.
 */
@NullMarked
package io.roster.node.fleet.internal.activation;

import org.jspecify.annotations.NullMarked;
