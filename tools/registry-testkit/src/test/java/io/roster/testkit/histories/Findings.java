package io.roster.testkit.histories;

import io.roster.testkit.histories.NameChecker.Violation;
import java.util.EnumMap;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rules that a range of seeds has broken, each with its first example. */
public final class Findings {
  private static final Logger LOG = LoggerFactory.getLogger(Findings.class);
  private static final int SEEDS_SHOWN = 10;

  private final Map<Rule, SequencedSet<Long>> seeds = new EnumMap<>(Rule.class);
  private final Map<Rule, String> examples = new EnumMap<>(Rule.class);

  public void judge(long seed, NameJournal journal, String howToRepeat) {
    for (Violation it : NameChecker.check(journal.facts())) {
      seeds.computeIfAbsent(it.rule(), _ -> new TreeSet<>()).add(seed);
      examples.computeIfAbsent(
          it.rule(),
          rule ->
              "seed %d breaks %s for the name %s in line %d: %s\nrepeat it with %s\n%s"
                  .formatted(
                      seed,
                      rule,
                      it.name(),
                      it.line(),
                      it.detail(),
                      howToRepeat,
                      journal.excerpt(it)));
    }
  }

  public void assertNone() {
    if (!seeds.isEmpty()) {
      var text = new StringBuilder("broken rules:\n");
      seeds.forEach(
          (rule, all) ->
              text.append(
                  "%s in %d seeds, first in %s\n"
                      .formatted(rule, all.size(), all.stream().limit(SEEDS_SHOWN).toList())));
      examples.values().forEach(LOG::error); // a test runner may shorten the message
      throw new AssertionError(text + "\n" + examples.values().iterator().next());
    }
  }
}
