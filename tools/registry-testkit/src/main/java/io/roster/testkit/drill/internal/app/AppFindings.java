package io.roster.testkit.drill.internal.app;

import io.roster.core.internal.supervisor.DownChildren;
import io.roster.node.admin.internal.probe.NodeProbe;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The failures and warnings of a drill. They quote the user's programs, so passwords in URLs are
 * removed. Not thread-safe.
 */
final class AppFindings {
  final AppReasons reasons = new AppReasons();
  private final Set<String> complaints = new LinkedHashSet<>();
  private final Set<String> warnings = new LinkedHashSet<>();
  private final Set<String> notes = new LinkedHashSet<>();
  private final Set<String> reported = new HashSet<>();

  static String withoutPasswords(String text) {
    return text.replaceAll("(?i)(password=)[^&\\s]+", "$1...");
  }

  void fail(String text) {
    complaints.add(withoutPasswords(text));
  }

  void warn(String text) {
    warnings.add(withoutPasswords(text));
  }

  /** What the drill has not exercised. It fails no drill. */
  void note(String text) {
    notes.add(withoutPasswords(text));
  }

  void addChildren(String node, AppCensus.View view) {
    warnOf(view.status().downChildren(), "children that stay down on " + node, DownChildren.REMEDY);
  }

  void add(NodeProbe.Stored stored) {
    warnOf(
        stored.kept(),
        "workers with a kept state, whose writes they lack",
        "give the type a withMerge that does not throw, or the default durability");
    warnOf(
        stored.deadLetters(),
        "workers with dead letters",
        "'roster dead-letters' in a --check lists them");
    stored.losses().forEach(it -> warn("lost states: " + it));
  }

  /** Omits the names that an earlier warning of this kind has counted. */
  private void warnOf(List<String> found, String what, String remedy) {
    List<String> names = found.stream().filter(it -> reported.add(what + " " + it)).toList();
    if (!names.isEmpty()) {
      warn(
          "%s (%d): %s; %s"
              .formatted(what, names.size(), AppChecker.examples(names, it -> it), remedy));
    }
  }

  void failOnWarnings() {
    if (!warnings.isEmpty()) {
      fail("--strict: expected no warning, got: " + warnings.size());
    }
  }

  List<String> complaints() {
    return List.copyOf(complaints);
  }

  List<String> notes() {
    return List.copyOf(notes);
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }
}
