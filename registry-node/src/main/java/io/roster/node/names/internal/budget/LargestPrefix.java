package io.roster.node.names.internal.budget;

import com.google.common.collect.Iterables;
import com.google.common.collect.Iterators;
import io.roster.node.names.internal.table.ClaimRow;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The prefix whose names take the most bytes, and its share of all. It comes from a sample. */
record LargestPrefix(String prefix, double share) {
  private static final int SAMPLE_MAX = 10_000;

  /** Up to a separator, or else up to a number. */
  private static final Pattern PART = Pattern.compile("[^/:._-]*[/:._-]|\\D+");

  /** A longer prefix says more, if it has this much of the bytes of the shorter. */
  private static final double MOST = 0.75;

  static LargestPrefix of(Iterable<ClaimRow> rows) {
    int step = 1 + Iterables.size(rows) / SAMPLE_MAX;
    var sample = new HashMap<String, Long>();
    for (var each = rows.iterator(); each.hasNext(); Iterators.advance(each, step - 1)) {
      ClaimRow row = each.next();
      sample.put(row.name(), Footprint.of(row).onOneOf(1));
    }
    var all = new LargestPrefix("", 1);
    return all.longer(sample).orElse(all).narrowed(sample);
  }

  private LargestPrefix narrowed(Map<String, Long> sample) {
    return longer(sample)
        .filter(it -> it.share >= MOST * share)
        .map(it -> it.narrowed(sample))
        .orElse(this);
  }

  /** The largest of the prefixes with one more part. */
  private Optional<LargestPrefix> longer(Map<String, Long> sample) {
    double total = sample.values().stream().mapToDouble(it -> it).sum();
    var shares = new HashMap<String, Double>();
    sample.forEach(
        (name, bytes) -> {
          var part = PART.matcher(name);
          if (name.startsWith(prefix) && part.region(prefix.length(), name.length()).lookingAt()) {
            shares.merge(name.substring(0, part.end()), bytes / total, Double::sum);
          }
        });
    return shares.entrySet().stream()
        .max(Map.Entry.comparingByValue())
        .map(it -> new LargestPrefix(it.getKey(), it.getValue()));
  }
}
