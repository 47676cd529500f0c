package io.roster.bench;

import com.google.common.collect.Maps;
import java.io.IOException;
import java.util.Map;

/** Peers with fixed results. */
final class StubPeer {

  static final Peer FAILING =
      Peer.of(
          "peer",
          (_, _) -> {
            throw new IOException("it fell over");
          });
  static final Peer ABSENT = FAILING.needing("roster-no-such-program");

  private StubPeer() {}

  static Peer with(Map<String, Double> figures) {
    return Peer.of("peer", (_, _) -> Maps.transformValues(figures, Rounds::of));
  }
}
