/** The protobuf encoding of link messages, signals, client requests and identifiers. */
@NullMarked
package io.roster.net.wire;

import org.jspecify.annotations.NullMarked;
