package io.roster.node.common.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Feature;
import io.roster.net.transport.Frame;
import io.roster.net.transport.Lane;
import io.roster.net.transport.Sent;
import io.roster.net.transport.Transport;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SharedWritesTest implements Transport {
  @AutoClose private final ProcessSystem system = ProcessSystem.local("a");
  private final Part part = Part.start(system, "test");
  private final SharedWrites writes = new SharedWrites(this, part);

  /** The number of frames in each flush. */
  private final BlockingQueue<Integer> flushes = new LinkedBlockingQueue<>();

  private int waiting;

  private void sendFrame() {
    var _ = writes.send(self(), new Frame(Feature.NAMES, ByteString.EMPTY));
  }

  @Test
  void the_frame_of_the_next_machine_shares_the_flush() throws Exception {
    part.execute(
        () -> {
          sendFrame();
          part.execute(() -> part.execute(this::sendFrame));
        });
    assertThat(flushes.take()).isEqualTo(2);

    part.execute(this::sendFrame);
    assertThat(flushes.take()).isOne();
  }

  @Test
  void a_frame_does_not_wait_behind_a_long_queue() throws Exception {
    part.execute(
        () -> {
          for (int i = 0; i < 100; i++) {
            part.execute(this::sendFrame);
          }
          sendFrame();
        });
    assertThat(flushes.take()).isOne();
  }

  @Override
  public Sent send(NodeName peer, Lane lane, Frame frame) {
    waiting++;
    return new Sent.Queued();
  }

  @Override
  public void flush() {
    flushes.add(waiting);
    waiting = 0;
  }

  @Override
  public NodeId self() {
    return system.node();
  }

  @Override
  public Set<NodeId> peers() {
    return Set.of();
  }

  @Override
  public void onFrames(Feature feature, FrameListener listener) {}

  @Override
  public void onLinks(LinkListener listener) {}
}
