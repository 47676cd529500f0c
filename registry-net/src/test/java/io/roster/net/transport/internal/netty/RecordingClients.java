package io.roster.net.transport.internal.netty;

import com.google.protobuf.ByteString;
import io.roster.net.transport.ClientPort.ClientListener;
import io.roster.net.transport.ClientPort.ClientSession;
import java.util.Queue;

/** Records the frames of clients. */
record RecordingClients(Queue<String> frames) implements ClientListener {

  @Override
  public void onOpen(ClientSession session) {}

  @Override
  public void onFrame(ClientSession session, ByteString payload) {
    frames.add(payload.toStringUtf8());
  }

  @Override
  public void onClose(ClientSession session) {}
}
