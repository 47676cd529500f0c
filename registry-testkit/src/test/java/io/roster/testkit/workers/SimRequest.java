package io.roster.testkit.workers;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;

/**
 * A request to append an entry unless it exists, or to read if the entry is zero.
 *
 * @param number identifies this attempt in the simulation
 * @param home the node that the client is connected to
 */
record SimRequest(
    ProcessName worker,
    int entry,
    int attempt,
    int number,
    NodeId home,
    BiConsumer<SimRequest, Answer> answered) {

  sealed interface Answer {

    record Entries(int args, int length, long hash) implements Answer {}

    record NoProcess() implements Answer {}
  }

  boolean isRead() {
    return entry == 0;
  }

  ByteString encoded() {
    return ByteString.copyFrom(ByteBuffer.allocate(4).putInt(0, number));
  }

  static int number(ByteString encoded) {
    return encoded.asReadOnlyByteBuffer().getInt();
  }
}
