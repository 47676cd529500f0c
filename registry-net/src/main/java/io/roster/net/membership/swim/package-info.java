/** Internal: the gossip protocol as a deterministic state machine. */
@NullMarked
package io.roster.net.membership.swim;

import org.jspecify.annotations.NullMarked;
