/** Internal: the gossip protocol as a deterministic state machine. */
@NullMarked
package io.roster.net.membership.internal.swim;

import org.jspecify.annotations.NullMarked;
