package io.roster.node.fleet.internal.mail;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.base.Utf8;
import io.roster.worker.WorkerType;
import io.roster.worker.internal.Traits;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;

/** The labels under which a store finds a row. Their form is stored. */
public final class Labels {

  /** A row has dead letters. */
  public static final String DEAD = "dead";

  private static final String TAG = "tag:";
  private static final String TOPIC = "topic:";
  private static final int COUNT_MAX = 100;
  private static final int BYTES_MAX = 255;

  private Labels() {}

  /** Throws {@link IllegalArgumentException} for a tag that no state can have. */
  public static String tag(String type, String tag) {
    return TAG + type + ":" + checked("tag", tag);
  }

  public static String topic(String topic) {
    return TOPIC + topic;
  }

  /** Runs the type's functions. Sorted, so that equal sets are equal lists. */
  public static <S> List<String> of(String type, Traits<S> traits, S state) {
    if (traits.tags().isEmpty() && traits.topics().isEmpty()) {
      return List.of();
    }
    var labels = new TreeSet<String>();
    derive("tags", traits.tags(), state).forEach(tag -> labels.add(tag(type, tag)));
    derive("topics", traits.topics(), state).forEach(it -> labels.add(topic(checked("topic", it))));
    return List.copyOf(labels);
  }

  /** Empty if the type has no labels, or if its code fails on the state, as each message would. */
  public static <S> Optional<List<String>> ofStored(WorkerType<S, ?, ?> type, Callable<S> state) {
    Traits<S> traits = type.traits();
    try {
      return traits.tags().isEmpty() && traits.topics().isEmpty()
          ? Optional.empty()
          : Optional.of(of(type.alias(), traits, state.call()));
    } catch (Exception _) {
      return Optional.empty();
    }
  }

  private static <S> Collection<String> derive(
      String what, Optional<Function<S, ? extends Collection<String>>> function, S state) {
    Collection<String> all = function.isPresent() ? function.get().apply(state) : List.of();
    checkArgument(
        all.size() <= COUNT_MAX, "expected at most %s %s, got: %s", COUNT_MAX, what, all.size());
    return all;
  }

  private static String checked(String what, String text) {
    checkArgument(
        !text.isEmpty()
            && CharMatcher.javaIsoControl().matchesNoneOf(text)
            && Utf8.encodedLength(text) <= BYTES_MAX,
        "expected a %s of 1 to %s bytes without control characters, got: %s characters",
        what,
        BYTES_MAX,
        text.length());
    return text;
  }

  public static List<String> tagsIn(List<String> labels, String type) {
    return withPrefix(labels, TAG + type + ":");
  }

  public static List<String> topicsIn(List<String> labels) {
    return withPrefix(labels, TOPIC);
  }

  private static List<String> withPrefix(List<String> labels, String prefix) {
    return labels.stream()
        .filter(label -> label.startsWith(prefix))
        .map(label -> label.substring(prefix.length()))
        .toList();
  }
}
