/** Gossip messages, with their protobuf encoding and validation. */
@NullMarked
package io.roster.net.membership.wire;

import org.jspecify.annotations.NullMarked;
