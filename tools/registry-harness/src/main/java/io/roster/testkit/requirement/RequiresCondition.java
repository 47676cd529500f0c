package io.roster.testkit.requirement;

import static org.junit.platform.commons.support.AnnotationSupport.findAnnotation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.AssertionFailedError;

/** Enforces {@link Requires}. */
final class RequiresCondition implements ExecutionCondition {

  /**
   * The system property with the folder in which skipped tests are recorded for the build summary.
   */
  static final String LEFT_OUT_FOLDER = "roster.leftOut";

  /** Cached, because a probe can take seconds. */
  private static final Map<Requirement, Optional<String>> PROBED = new ConcurrentHashMap<>();

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    var required =
        findAnnotation(context.getElement(), Requires.class).map(Requires::value).stream()
            .flatMap(Stream::of)
            .toList();
    if (required.isEmpty()) {
      return ConditionEvaluationResult.enabled("nothing required");
    }
    var test = test(context);
    var mandatory = Requirement.parse(System.getenv(Requirement.VARIABLE));
    var reasons =
        skipReasons(required, it -> PROBED.computeIfAbsent(it, Requirement::missing), mandatory);
    record(test, reasons);
    if (reasons.isEmpty()) {
      return ConditionEvaluationResult.enabled("available: " + required);
    }
    System.out.println(banner(test, reasons));
    return ConditionEvaluationResult.disabled(String.join("; ", reasons));
  }

  /** Returns an empty list if the test can run. Fails if a mandatory requirement is missing. */
  static List<String> skipReasons(
      List<Requirement> required,
      Function<Requirement, Optional<String>> missing,
      Set<Requirement> mandatory) {
    var absent = required.stream().filter(it -> missing.apply(it).isPresent()).toList();
    var reasons = absent.stream().map(it -> it.explain(missing.apply(it).orElseThrow())).toList();
    if (absent.stream().anyMatch(mandatory::contains)) {
      throw new AssertionFailedError(
          Requirement.VARIABLE + " forbids skipping this test: " + reasons);
    }
    return reasons;
  }

  private static String test(ExtensionContext context) {
    return context
        .getTestMethod()
        .map(method -> context.getRequiredTestClass().getName() + "." + method.getName())
        .orElseGet(() -> context.getRequiredTestClass().getName());
  }

  private static String banner(String test, List<String> reasons) {
    var line = "*".repeat(100);
    return "%n%s%n  SKIPPED: %s%n    %s%n%s%n"
        .formatted(line, test, String.join(System.lineSeparator() + "    ", reasons), line);
  }

  /** A test that runs deletes its record from an earlier build. */
  private static void record(String test, List<String> reasons) {
    var folder = System.getProperty(LEFT_OUT_FOLDER);
    if (folder == null) {
      return;
    }
    var file = Path.of(folder, test + ".txt");
    try {
      if (reasons.isEmpty()) {
        Files.deleteIfExists(file);
        return;
      }
      Files.createDirectories(file.getParent());
      Files.writeString(
          file,
          "%s%n    %s%n".formatted(test, String.join(System.lineSeparator() + "    ", reasons)));
    } catch (IOException failure) {
      throw new IllegalStateException("cannot write " + file, failure);
    }
  }
}
