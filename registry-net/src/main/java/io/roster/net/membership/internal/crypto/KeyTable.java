package io.roster.net.membership.internal.crypto;

import io.roster.core.identity.NodeId;
import io.roster.net.membership.internal.crypto.KeyRotation.Risk;
import io.roster.net.membership.wire.KeyReport;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The key IDs of every member, and the rules for a safe rotation.
 *
 * @param rows the members that are up, sorted by name
 * @param away the members that failed or left; they may return with old keys
 */
public record KeyTable(List<KeyReport> rows, List<NodeId> away) {

  public KeyTable {
    rows = List.copyOf(rows);
    away = List.copyOf(away);
  }

  /** Whether every member applied the command and has the same keys. */
  public boolean agreed() {
    return rows.stream().allMatch(row -> row.problem().isEmpty() && row.answered())
        && rows.stream().map(row -> row.keys().getFirst()).distinct().count() <= 1
        && rows.stream().map(row -> row.keys().stream().sorted().toList()).distinct().count() <= 1;
  }

  /** The reason not to make {@code key} the primary key, if any. */
  Optional<String> refusalToUse(int key, Set<Risk> acceptedRisks) {
    return refusal(key, acceptedRisks, keys -> !keys.contains(key), "is missing");
  }

  /** The reason not to remove {@code key}, if any. */
  Optional<String> refusalToRemove(int key, Set<Risk> acceptedRisks) {
    if (rows.stream().noneMatch(row -> row.keys().contains(key))) {
      return Optional.of("no member has key " + GossipKey.text(key));
    }
    return refusal(key, acceptedRisks, keys -> keys.indexOf(key) == 0, "is used for encryption");
  }

  private Optional<String> refusal(
      int key, Set<Risk> acceptedRisks, Predicate<List<Integer>> isUnsafe, String problem) {
    var now = "key " + GossipKey.text(key) + " " + problem + " on %s";
    var later = "after a restart, " + now + " (override with even-if-not-kept)";
    var down = "members that are down may be unable to rejoin: %s (override with even-if-away)";
    boolean mustKeep = !acceptedRisks.contains(Risk.NOT_KEPT);
    return format("no reply from %s", nodes(row -> !row.answered()))
        .or(() -> format(now, nodes(row -> isUnsafe.test(row.keys()))))
        .or(() -> format(later, nodes(row -> mustKeep && isUnsafe.test(row.next()))))
        .or(() -> format(down, acceptedRisks.contains(Risk.AWAY) ? List.of() : away));
  }

  private List<NodeId> nodes(Predicate<KeyReport> filter) {
    return rows.stream().filter(filter).map(KeyReport::node).toList();
  }

  private static Optional<String> format(String message, List<NodeId> nodes) {
    var names = nodes.stream().sorted().map(NodeId::toString).collect(Collectors.joining(", "));
    return nodes.isEmpty() ? Optional.empty() : Optional.of(message.replace("%s", names));
  }
}
