package io.roster.bench.store;

import io.roster.bench.Effort;
import io.roster.bench.Peer;
import java.util.Map;
import java.util.Set;

/** A peer that runs after Roster's nodes have stopped, unless {@code --peers} leaves it out. */
record PeerAlone(Peer peer, boolean isWanted, RunningCluster ours) implements Peer {

  @Override
  public String title() {
    return peer.title();
  }

  @Override
  public boolean isInstalled() {
    return isWanted && peer.isInstalled();
  }

  @Override
  public String absence() {
    return isWanted ? peer.absence() : "is left out by --peers";
  }

  @Override
  public Map<String, Double> measure(Set<String> keys, Effort effort) throws Exception {
    ours.close();
    return peer.measure(keys, effort);
  }
}
