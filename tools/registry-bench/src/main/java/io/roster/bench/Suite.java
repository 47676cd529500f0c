package io.roster.bench;

import java.util.List;
import java.util.Locale;

/** The workloads of one {@code roster bench} command. */
public record Suite(String suite, List<Group> groups) {

  /**
   * Selects workloads by group name or by a part of their title, ignoring case. A word can list
   * several groups, separated by commas. An empty list selects all. Throws if a word matches
   * nothing.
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
    return work.title().toLowerCase(Locale.ROOT).contains(wanted)
        || group.title().toLowerCase(Locale.ROOT).equals(wanted);
  }

  public record Result(String suite, List<ResultRow> rows, List<String> failures) {}
}
