package io.roster.junit;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.stream.Collectors.joining;

import io.roster.net.codec.internal.layout.TypeChange;
import io.roster.node.config.internal.SettingValues;
import io.roster.node.internal.deploy.DeployReport;
import io.roster.node.internal.deploy.LoadedBuild;
import io.roster.worker.RosterModule;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/** Asks in a test what {@code roster node --check --against} answers. It starts no node. */
public final class DeployCheck {

  private DeployCheck() {}

  /**
   * Fails unless one rolling deploy from the old build to these modules is safe, and so is its
   * rollback. The modules get no settings, as in a client.
   *
   * @param oldJar a jar with modules, or a Spring Boot jar. Join a plain jar with the libraries
   *     that have its types, as for {@code --module}: a class that it lacks is taken from the test
   * @param modules all modules of the new build
   * @param accepted the changes that you deploy knowingly, by the name that the failure puts in
   *     brackets, such as {@code Item.note}
   * @throws AssertionError that lists each other change that is not safe, with its remedy
   * @throws IllegalArgumentException if a build cannot be loaded
   */
  public static void assertSafe(
      Path oldJar, List<? extends RosterModule> modules, String... accepted) {
    checkArgument(!modules.isEmpty(), "expected the modules of the new build, got: none");
    try (var old = new LoadedBuild("the old build");
        var current = new LoadedBuild("the new build")) {
      old.load(oldJar);
      current.add(List.copyOf(modules));
      String unsafe =
          DeployReport.of(old, current, SettingValues.NONE).changes().stream()
              .filter(it -> it.verdict() != TypeChange.Verdict.SAFE)
              .filter(it -> !List.of(accepted).contains(nameOf(it)))
              .map(DeployCheck::describe)
              .collect(joining());
      if (!unsafe.isEmpty()) {
        throw new AssertionError("expected a safe deploy from " + oldJar + ", got:" + unsafe);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String nameOf(TypeChange change) {
    return change.where().isEmpty() ? change.subject() : change.where();
  }

  private static String describe(TypeChange change) {
    return "%n  %s: [%s]%s: %s%n    remedy: %s"
        .formatted(
            change.verdict().label(),
            nameOf(change),
            change.where().isEmpty() ? "" : " in " + change.subject(),
            change.change(),
            change.remedy());
  }
}
