/** Delivers reliable sends, durable timers and publications, also to idle workers. */
@NullMarked
package io.roster.node.fleet.internal.host.delivery;

import org.jspecify.annotations.NullMarked;
