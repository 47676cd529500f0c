/** Converts the fleet's messages and records to protobuf and back. */
@NullMarked
package io.roster.node.fleet.internal.wire;

import org.jspecify.annotations.NullMarked;
