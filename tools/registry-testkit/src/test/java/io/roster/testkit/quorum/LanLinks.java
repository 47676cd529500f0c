package io.roster.testkit.quorum;

import io.roster.net.options.LinkTimes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A model of the links of a {@link LanHost}, with a node's times. A link has one lane, and ends
 * with silence or at gossip's verdict. The node with the lower name dials.
 */
final class LanLinks {
  private static final LinkTimes TIMES = LinkTimes.DEFAULT;
  private static final int HELLO_BYTES = 200;

  private final LanHost self;
  private final Map<LanHost, End> up = new LinkedHashMap<>();
  private final Map<LanHost, End> dialling = new HashMap<>();

  private final class End {
    final LanHost peer;
    final LanPipe out;
    final End other;
    int missedHeartbeats;

    End(LanHost peer, @Nullable End dialler) {
      this.peer = peer;
      out = new LanPipe(self, peer);
      other = dialler != null ? dialler : peer.links.new End(self, this);
    }

    void send(IntSupplier bytes, Runnable read) {
      out.send(bytes, () -> other.receive(read));
    }

    void receive(Runnable read) {
      missedHeartbeats = 0;
      if (up.get(peer) == this) {
        read.run();
      } else {
        reset();
      }
    }

    void open() {
      disconnect(peer);
      up.put(peer, this);
      self.lan.setLink(self, peer, true);
      beat();
    }

    void beat() {
      if (missedHeartbeats++ > TIMES.missedHeartbeatsMax()) {
        close();
      } else if (up.get(peer) == this) {
        send(() -> 8, () -> {});
        var _ = self.thread.after(TIMES.heartbeat(), this::beat);
      }
    }

    void close() {
      if (up.remove(peer, this)) {
        reset();
        self.lan.setLink(self, peer, false);
        self.gossip.check(peer);
        var _ = self.thread.after(TIMES.redialMin(), () -> dial(peer));
      }
    }

    /** A reset is sent only once. */
    void reset() {
      out.close();
      long nanos = self.transmit(peer, 0);
      if (nanos != LanHost.LOST) {
        self.lan.simulation.at(nanos, () -> peer.thread.deliver(other::close));
      }
    }
  }

  LanLinks(LanHost self) {
    this.self = self;
  }

  void send(LanHost to, IntSupplier bytes, Runnable read) {
    End end = up.get(to);
    if (end != null) {
      end.send(bytes, read);
    }
  }

  void disconnect(LanHost peer) {
    End end = up.get(peer);
    if (end != null) {
      end.close();
    }
  }

  void closeAll() {
    up.values().forEach(End::reset);
  }

  void dial(LanHost peer) {
    if (up.containsKey(peer) || self.node.id.compareTo(peer.node.id) > 0) {
      return;
    }
    var end = new End(peer, null);
    dialling.put(peer, end);
    end.out.send(
        () -> HELLO_BYTES,
        () -> {
          if (dialling.get(peer) == end) {
            end.other.out.send(
                () -> HELLO_BYTES,
                () -> {
                  if (dialling.remove(peer, end)) {
                    end.open();
                  }
                });
            end.other.open();
          }
        });
    var _ =
        self.thread.after(
            TIMES.redialMax(),
            () -> {
              if (dialling.remove(peer, end)) {
                end.out.close();
                dial(peer);
              }
            });
  }
}
