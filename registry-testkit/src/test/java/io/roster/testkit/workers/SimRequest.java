package io.roster.testkit.workers;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import java.nio.ByteBuffer;
import java.util.function.BiConsumer;

/**
 * One message to a worker: append an entry unless it is there, or read.
 *
 * @param worker to whom
 * @param entry what to append; zero for a read
 * @param attempt counts the times that this entry has been sent
 * @param number identifies this message
 * @param home the node that its sender is connected to
 * @param answered called with the answer, or with the news that nobody handles it
 */
record SimRequest(
    ProcessName worker,
    int entry,
    int attempt,
    int number,
    NodeId home,
    BiConsumer<SimRequest, Answer> answered) {

  /** What a sender hears. */
  sealed interface Answer {

    /**
     * The entries that the worker had.
     *
     * @param args with which the worker began
     * @param length how many
     * @param hash of all of them in order
     */
    record Entries(int args, int length, long hash) implements Answer {}

    /** There was no such process. */
    record NoProcess() implements Answer {}
  }

  boolean isRead() {
    return entry == 0;
  }

  /** Its number, as the body of a message. */
  ByteString encoded() {
    return ByteString.copyFrom(ByteBuffer.allocate(4).putInt(0, number));
  }

  static int number(ByteString encoded) {
    return encoded.asReadOnlyByteBuffer().getInt();
  }
}
