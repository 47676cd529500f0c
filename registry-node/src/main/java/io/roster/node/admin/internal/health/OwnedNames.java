package io.roster.node.admin.internal.health;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ListMultimap;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.internal.Waits;
import io.roster.node.internal.NodeServices;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the global names of local processes, in the indexes that release them at an exit. */
record OwnedNames(NodeServices services) {

  private static final Duration WAIT = Duration.ofSeconds(1);

  /** The names that lookups show for each process, in order. Blocks. */
  ListMultimap<Pid, ProcessName> of(List<Pid> pids) {
    var leases = pids.stream().flatMap(it -> services.registry().leases().find(it).stream());
    var leased = services.registry().namesOf(leases.map(LeaseSummary::key).toList());
    var indexed =
        services
            .handover()
            .namesOf(pids)
            .thenCombine(
                leased, (own, ofLeases) -> own.map(it -> Stream.concat(it, all(ofLeases))));
    // An operator needs the list most when the names thread is stuck.
    Stream<Claim> claims =
        Waits.await(indexed, WAIT, Optional.<Stream<ProcessName>>empty())
            .map(names -> claimsTo(Stream.concat(names, ofWorkers(pids))))
            .orElseGet(services.names()::streamClaims);
    Set<Pid> wanted = ImmutableSet.copyOf(pids);
    ListMultimap<Pid, ProcessName> names = ArrayListMultimap.create(pids.size(), 1);
    claims
        .filter(it -> wanted.contains(it.owner()))
        .forEach(it -> names.put(it.owner(), it.name()));
    return names;
  }

  private static Stream<ProcessName> all(Map<LeaseKey, List<ProcessName>> ofLeases) {
    return ofLeases.values().stream().flatMap(List::stream);
  }

  private Stream<ProcessName> ofWorkers(List<Pid> pids) {
    return pids.stream().flatMap(it -> services.replica().workers.nameOf(it).stream());
  }

  private Stream<Claim> claimsTo(Stream<ProcessName> names) {
    return names
        .filter(it -> !Claim.isLock(it))
        .sorted()
        .distinct()
        .flatMap(it -> services.replica().claim(it).stream());
  }
}
