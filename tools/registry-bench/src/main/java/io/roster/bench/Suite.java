package io.roster.bench;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** The workloads of one {@code roster bench} command. */
public record Suite(String suite, List<Group> groups) {

  /**
   * Selects workloads by group name or by a part of their title, ignoring case. A word can list
   * several groups, separated by commas. {@code GROUP/PART} looks only in that group. An empty list
   * selects all. Throws if a word matches nothing.
   */
  public Suite only(List<String> given) {
    List<String> words = given.stream().flatMap(word -> listed(word).stream()).toList();
    if (words.isEmpty()) {
      return this;
    }
    for (String word : words) {
      if (groups.stream().noneMatch(g -> g.workloads().stream().anyMatch(w -> has(g, w, word)))) {
        throw new IllegalArgumentException(
            "expected a part of the title of a group ("
                + String.join(", ", groups.stream().map(Group::title).distinct().toList())
                + ") or workload, got: "
                + word);
      }
    }
    return new Suite(
        suite,
        groups.stream()
            .map(g -> g.only(work -> words.stream().anyMatch(word -> has(g, work, word))))
            .filter(group -> !group.workloads().isEmpty())
            .toList());
  }

  /**
   * Keeps the peers whose title contains a word, or all without words. Throws if a word matches
   * none.
   */
  Suite versus(List<String> words) {
    if (words.isEmpty()) {
      return this;
    }
    var peers = groups.stream().flatMap(group -> group.keysByPeer().keySet().stream()).toList();
    for (String word : words) {
      checkArgument(
          peers.stream().anyMatch(peer -> isCalled(peer, word)),
          "expected a part of the title of a peer (%s), got: %s",
          String.join("; ", peers.stream().map(Peer::title).distinct().toList()),
          word);
    }
    Predicate<Peer> wanted = peer -> words.stream().anyMatch(word -> isCalled(peer, word));
    return new Suite(suite, groups.stream().map(group -> group.withPeers(wanted)).toList());
  }

  private static boolean isCalled(Peer peer, String word) {
    return peer.title().toLowerCase(Locale.ROOT).contains(word.toLowerCase(Locale.ROOT));
  }

  /** Titles contain commas too, so only a list of groups is split. */
  private List<String> listed(String word) {
    List<String> parts = List.of(word.split(",", -1));
    boolean areGroups =
        parts.stream()
            .allMatch(part -> groups.stream().anyMatch(g -> g.title().equalsIgnoreCase(part)));
    return areGroups ? parts : List.of(word);
  }

  private static boolean has(Group group, Workload work, String word) {
    String wanted = word.toLowerCase(Locale.ROOT);
    String prefix = group.title().toLowerCase(Locale.ROOT) + "/";
    String part = wanted.startsWith(prefix) ? wanted.substring(prefix.length()) : wanted;
    return work.title().toLowerCase(Locale.ROOT).contains(part)
        || group.title().toLowerCase(Locale.ROOT).equals(wanted);
  }

  public record Result(String suite, List<ResultRow> rows, List<String> failures) {}
}
