package io.roster.node.admin.internal.health;

import static java.util.stream.Collectors.groupingBy;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.WorkerView;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.host.job.JobTags;
import io.roster.node.fleet.internal.host.job.Jobs;
import io.roster.node.fleet.internal.mail.JobMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The status of the jobs in a list of workers. The process that keeps a job does not run it. */
final class JobStatus {

  /** A later tag overrides an earlier one. */
  private static final List<Map.Entry<String, String>> BY_TAG =
      List.of(
          Map.entry(JobTags.READY, "waiting"),
          Map.entry(JobTags.UNREADABLE, "cannot read its input"),
          Map.entry(JobTags.RUNNING, "running"));

  private JobStatus() {}

  /** {@code page} has the workers whose names follow {@code after}. Reads the store. */
  static Map<ProcessName, String> of(NodeFleet fleet, List<WorkerView> page, String after) {
    var status = new HashMap<ProcessName, String>();
    page.stream()
        .filter(worker -> isJob(fleet, worker))
        .collect(groupingBy(WorkerView::workerType))
        .forEach((type, jobs) -> status.putAll(ofType(fleet, type, jobs, after)));
    return status;
  }

  private static boolean isJob(NodeFleet fleet, WorkerView worker) {
    String type = worker.workerType();
    return type.startsWith(Jobs.PREFIX)
        && worker.name().value().startsWith(type + "/")
        && fleet.type(type).map(it -> it.messages() == JobMessage.class).orElse(true);
  }

  private static Map<ProcessName, String> ofType(
      NodeFleet fleet, String type, List<WorkerView> jobs, String after) {
    boolean hasNode = jobs.getFirst().belongsOn().isPresent();
    var status = new HashMap<ProcessName, String>();
    jobs.forEach(
        it -> status.put(it.name(), hasNode ? "waiting for a retry" : "no node can run it"));
    String prefix = type + "/";
    String afterId = after.startsWith(prefix) ? after.substring(prefix.length()) : "";
    for (var tag : BY_TAG) {
      // The last node runs its attempts while it leaves.
      if (hasNode || tag.getKey().equals(JobTags.RUNNING)) {
        fleet
            .search()
            .idsTagged(type, tag.getKey(), afterId, jobs.size())
            .forEach(id -> status.replace(new ProcessName(prefix + id), tag.getValue()));
      }
    }
    return status;
  }
}
