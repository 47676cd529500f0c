package io.roster.junit.deploy;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import io.roster.junit.deploy.Journal.Kind;
import io.roster.net.codec.internal.layout.TypeChange.Verdict;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Two versions of an application, and what the manual promises for them.
 *
 * @param row how the row of the manual's table begins
 * @param alias of the worker type, the job type and the topic
 * @param verdict of {@code node --check --against}
 */
record Change(String row, String alias, Verdict verdict, Version first, Version second) {

  /** What a version does with the other's sample. */
  sealed interface Outcome {}

  record Reads(String text) implements Outcome {}

  /** A call fails with the reason, and no handler gets the value. */
  record Refuses(String reason) implements Outcome {}

  /**
   * @param types declares the record {@code Value}
   * @param arguments of its constructor for the sample with the number {@code n}
   * @param edit changes the rest of the template
   * @param afterReturn its state after the other version has changed it, if that loses a value
   */
  record Version(
      String types,
      String arguments,
      UnaryOperator<String> edit,
      Map<Kind, Outcome> outcomes,
      Optional<String> afterReturn) {

    static final List<Kind> KINDS =
        Stream.of(Kind.values()).filter(it -> it != Kind.ADDED_TYPE).toList();

    static Version of(String types, String arguments) {
      return new Version(types, arguments, it -> it, Map.of(), Optional.empty());
    }

    Version replacing(String text, String replacement) {
      UnaryOperator<String> next =
          template -> {
            String source = edit.apply(template);
            checkArgument(source.contains(text), "expected a source with: %s", text);
            return source.replace(text, replacement);
          };
      return new Version(types, arguments, next, outcomes, afterReturn);
    }

    /** Applies to all kinds if none is given. */
    Version reads(String text, Kind... kinds) {
      return with(new Reads(text), kinds);
    }

    Version refuses(String reason, Kind... kinds) {
      return with(new Refuses(reason), kinds);
    }

    private Version with(Outcome outcome, Kind... kinds) {
      var next = new HashMap<>(outcomes);
      (kinds.length == 0 ? KINDS : List.of(kinds)).forEach(kind -> next.put(kind, outcome));
      return new Version(types, arguments, edit, next, afterReturn);
    }

    Version findsAfterReturn(String text) {
      return new Version(types, arguments, edit, outcomes, Optional.of(text));
    }
  }

  Version version(int number) {
    return number == 1 ? first : second;
  }

  String source(int number) throws IOException {
    Version version = version(number);
    return version
        .edit()
        .apply(Resources.toString(Resources.getResource(Change.class, "Shop.java.txt"), UTF_8))
        .replace("$TYPES", version.types())
        .replace("$ARGUMENTS", version.arguments())
        .replace("$ALIAS", alias)
        .replace("$VERSION", Integer.toString(number));
  }
}
