package io.roster.bench;

import com.google.common.collect.Maps;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A peer with fixed results. */
record StubPeer(boolean isInstalled, Optional<Map<String, Rounds>> figures) implements Peer {

  static final StubPeer ABSENT = new StubPeer(false, Optional.empty());
  static final StubPeer FAILING = new StubPeer(true, Optional.empty());

  static StubPeer with(Map<String, Double> figures) {
    return new StubPeer(true, Optional.of(Maps.transformValues(figures, Rounds::of)));
  }

  @Override
  public String title() {
    return "peer";
  }

  @Override
  public Map<String, Rounds> measure(Set<String> keys, Effort effort) throws IOException {
    return figures.orElseThrow(() -> new IOException("it fell over"));
  }
}
