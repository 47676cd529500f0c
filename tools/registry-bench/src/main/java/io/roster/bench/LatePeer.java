package io.roster.bench;

import java.util.Map;
import java.util.Set;

/**
 * A peer that gets the machine to itself: it runs after the last group of a suite, when {@code
 * stop} has ended Roster's nodes.
 */
public record LatePeer(Peer peer, Effort.Body stop) implements Peer {
  @Override
  public String title() {
    return peer.title();
  }

  @Override
  public boolean isInstalled() {
    return peer.isInstalled();
  }

  @Override
  public Map<String, Rounds> measure(Set<String> keys, Effort effort) throws Exception {
    stop.run();
    return peer.measure(keys, effort);
  }
}
