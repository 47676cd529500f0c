package io.roster.testkit.compatibility;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Runs some test methods, and prints {@code result STATUS CLASS.METHOD DETAILS} for each run.
 * Arguments: a tag expression, the classes and the names of the methods, both separated by commas.
 */
public final class SnippetRunner implements TestExecutionListener {

  public static void main(String[] args) {
    Set<String> methods = Set.of(args[2].split(","));
    PostDiscoveryFilter byName =
        test ->
            FilterResult.includedIf(
                !(test.getSource().orElse(null) instanceof MethodSource method)
                    || methods.contains(method.getMethodName()));
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(
                List.of(args[1].split(",")).stream().map(DiscoverySelectors::selectClass).toList())
            .filters(
                byName,
                TagFilter.includeTags(args[0]),
                EngineFilter.includeEngines("junit-jupiter"))
            .configurationParameter("junit.jupiter.execution.timeout.default", "120 s")
            .build();
    LauncherFactory.create().execute(request, new SnippetRunner());
    System.exit(0);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (test.isTest() || result.getThrowable().isPresent()) {
      result.getThrowable().ifPresent(Throwable::printStackTrace);
      System.out.printf(
          "%nresult %s %s %s %s%n",
          result.getStatus(),
          name(test.getSource()).replaceFirst("^[a-z.]+\\.", ""),
          test.isTest() ? test.getDisplayName() : "",
          result.getThrowable().map(it -> it.toString().replaceAll("\\s+", " ")).orElse(""));
    }
  }

  private static String name(Optional<TestSource> source) {
    return switch (source.orElse(null)) {
      case MethodSource method -> method.getClassName() + "." + method.getMethodName();
      case ClassSource type -> type.getClassName();
      case null, default -> "JUnit";
    };
  }
}
