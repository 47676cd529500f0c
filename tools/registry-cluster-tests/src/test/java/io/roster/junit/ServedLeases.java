package io.roster.junit;

import static io.roster.junit.StoredLog.line;

import io.roster.core.identity.ProcessName;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.node.RosterNode;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.names.claim.Claim;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists what a node tells the holders of leases. */
final class ServedLeases {
  private ServedLeases() {}

  /** Each lease has a line that begins with {@code lease ID}, and one for each name and lock. */
  static List<String> on(RosterNode node, List<String> ids) {
    var service = RegistryService.of(node.system());
    var lines = new ArrayList<String>();
    for (String id : ids) {
      if (service.submit(new Renew(id)).join() instanceof Failed failed) {
        lines.add(line("lease", id, failed.problem()));
        continue;
      }
      var key = LeaseKey.of(id);
      var lease = service.leases().find(key.shown()).orElseThrow();
      lines.add(line("lease", id, lease.ttlNanos(), lease.label()));
      Objects.requireNonNull(service.namesOf(List.of(key)).join().get(key)).stream()
          .sorted()
          .forEach(name -> lines.add(held(node, id, name)));
    }
    lines.add(line("leases", service.leases().count()));
    return lines;
  }

  /** A holder learns its token by asking again for what it has. */
  private static String held(RosterNode node, String lease, ProcessName name) {
    var metadata =
        Stream.concat(node.names().streamClaims(), node.names().lockClaims().stream())
            .filter(it -> it.name().equals(name))
            .findFirst()
            .orElseThrow()
            .metadata();
    boolean isLock = name.value().startsWith(Claim.LOCK_PREFIX);
    String plain = name.value().substring(isLock ? Claim.LOCK_PREFIX.length() : 0);
    var request = new Acquire(lease, plain, isLock, metadata, 0, 0);
    var grant = (Granted) RegistryService.of(node.system()).submit(request).join();
    return line("holds", grant.token(), name.value(), new TreeMap<>(metadata));
  }
}
