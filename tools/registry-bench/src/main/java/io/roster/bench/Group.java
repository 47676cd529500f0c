package io.roster.bench;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Workloads that are measured together: first on Roster, then on the peers. */
public record Group(String title, List<Workload> workloads) {

  public static Group of(String title, Workload... workloads) {
    return new Group(title, List.of(workloads));
  }

  Group only(Predicate<Workload> wanted) {
    return new Group(title, workloads.stream().filter(wanted).toList());
  }

  Group withPeers(Predicate<Peer> wanted) {
    return new Group(title, workloads.stream().map(work -> work.withPeers(wanted)).toList());
  }

  /** Runs {@code step} before each measurement of Roster. */
  public Group after(Effort.Body step) {
    return new Group(title, workloads.stream().map(work -> work.after(step)).toList());
  }

  Map<Peer, Set<String>> keysByPeer() {
    var keys = new LinkedHashMap<Peer, Set<String>>();
    for (Workload work : workloads) {
      for (Workload.Comparison comparison : work.comparisons()) {
        Peer peer = comparison.peer();
        if (peer != null) {
          keys.computeIfAbsent(peer, _ -> new TreeSet<>()).add(comparison.key());
        }
      }
    }
    return keys;
  }
}
