/** The protobuf encoding and validation of gossip messages. */
@NullMarked
package io.roster.net.membership.wire;

import org.jspecify.annotations.NullMarked;
