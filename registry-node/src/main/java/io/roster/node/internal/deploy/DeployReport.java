package io.roster.node.internal.deploy;

import io.roster.net.codec.internal.layout.TypeChange;
import io.roster.net.codec.internal.layout.TypeChange.Verdict;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.node.config.internal.SettingValues;
import io.roster.worker.JobType;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a deploy of one build over another would do.
 *
 * @param compared counts the types of the new build, so that a user notices a missing module
 * @param changes the worst come first
 */
public record DeployReport(String compared, List<TypeChange> changes, List<String> unchecked) {

  private static final TypeChange FROM_RELEASE_7 =
      new TypeChange(
          Verdict.SAFE_ONLY_IN_TWO_STEPS,
          "Roster",
          "",
          "the old build has release 7, which drops unknown components and knows replies by name",
          "first deploy the old types with this release of Roster");

  /** Installs the modules of both builds. Throws {@link IllegalArgumentException} if one fails. */
  public static DeployReport of(LoadedBuild old, LoadedBuild current, SettingValues settings) {
    ModuleSetup before = old.install(settings);
    ModuleSetup now = current.install(settings);
    var result = BuildComparison.of(before, now);
    var changes = new ArrayList<>(result.changes());
    if (old.hasRelease7() && changes.stream().anyMatch(it -> !it.where().isEmpty())) {
      changes.add(FROM_RELEASE_7);
      changes.sort(Comparator.comparing(TypeChange::verdict).reversed());
    }
    return new DeployReport(
        "worker types: %d, message types: %d, job types: %d"
            .formatted(
                now.workerTypes().stream().map(WorkerType::alias).distinct().count(),
                now.messageClasses().size(),
                now.jobTypes().stream().map(JobType::name).distinct().count()),
        changes,
        Stream.of(old.unchecked(), current.unchecked(), result.unchecked())
            .flatMap(List::stream)
            .distinct()
            .toList());
  }

  /** That of the worst change. */
  public Verdict verdict() {
    return changes.isEmpty() ? Verdict.SAFE : changes.getFirst().verdict();
  }
}
