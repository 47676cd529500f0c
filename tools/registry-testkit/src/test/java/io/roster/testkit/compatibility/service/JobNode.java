package io.roster.testkit.compatibility.service;

import static io.roster.testkit.compatibility.service.JobOwner.job;
import static io.roster.testkit.compatibility.service.ServiceClient.patiently;

import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.Preset;
import io.roster.testkit.compatibility.program.AdminPort;
import io.roster.testkit.compatibility.program.NameSurvey;
import io.roster.testkit.compatibility.service.JobOwner.Input;
import io.roster.testkit.compatibility.service.JobOwner.Message;
import io.roster.worker.JobType;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/**
 * Starts a node on a store, takes some steps, and crashes. Arguments: the URL of the store, and any
 * of {@code write}, {@code retry}, {@code export}, {@code import} and {@code read}. The steps are
 * also the node's roles, so work with the role {@code read} stays stored until then.
 */
public record JobNode(RosterNode node) {

  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final Duration NEVER = Duration.ofHours(1);
  private static final CountDownLatch BEGUN = new CountDownLatch(1);
  private static final CountDownLatch READING = new CountDownLatch(1);

  /** With this, the step {@code retry} cannot read an {@link Input}. */
  public record ChangedInput(long cents, long fee, long number) {}

  static JobType<Input, ?> typeOf(String name) {
    return switch (name) {
      case "begun" -> job(name, Input.class, JobNode::awaitReading).withTimeout(NEVER);
      case "bound" -> job(name, Input.class, () -> true).withRole("read").withCancelOnDelete();
      case "failing" ->
          job(name, Input.class, () -> Long.parseLong(name))
              .withRetries(1_000, NEVER)
              .withCancelOnDelete();
      default -> job(name, Input.class, () -> true).withRole("read");
    };
  }

  private static boolean awaitReading() throws InterruptedException {
    BEGUN.countDown();
    READING.await();
    return true;
  }

  public static void main(String[] args) {
    try {
      run(args[0], List.of(args).subList(1, args.length));
      Runtime.getRuntime().halt(0);
    } catch (Exception e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private static void run(String store, List<String> steps) throws Exception {
    RosterModule types =
        context -> {
          context.message("work", Message.class).worker(JobOwner.TYPE).worker(JobOwner.LATE);
          List.of("begun", "bound", "failing", "chained")
              .forEach(name -> context.job(typeOf(name)));
          context.job(
              steps.contains("retry")
                  ? job("unreadable", ChangedInput.class, () -> true)
                  : typeOf("unreadable"));
        };
    var options = NodeOptions.loopback("a").port(0).withPreset(Preset.LAN).withRoles(steps);
    var jobs = new JobNode(RosterNode.start(options.withStore(store), types));
    var admin = new AdminPort("127.0.0.1:" + jobs.node.adminAddress().getPort());
    admin.json("GET /health/ready", "");
    for (var step : steps) {
      switch (step) {
        case "write" -> jobs.write();
        case "retry" -> jobs.retry();
        case "read" -> jobs.read();
        default -> NameSurvey.run(step + " jobs.roster --json --admin " + admin.address());
      }
    }
  }

  private void write() throws InterruptedException {
    for (var id : List.of("begun", "bound", "failing", "unreadable")) {
      tell(id, new JobOwner.Start());
    }
    tell("chained", new JobOwner.Forward());
    patiently("a failure")
        .until(() -> !pending("failing").isEmpty() && !hasTag("failing", "ready"));
    BEGUN.await();
  }

  /** Stores the first crash and a second begun attempt. */
  private void retry() throws InterruptedException {
    patiently("an unreadable input").until(() -> hasTag("unreadable", "unreadable"));
    BEGUN.await();
  }

  private void read() {
    READING.countDown();
    List.of("begun", "unreadable", "bound").forEach(id -> printResult(JobOwner.TYPE, id));
    printResult(JobOwner.LATE, "chained");
    System.out.println("jobs before the deletion: " + pending("failing"));
    var _ = node.fleet().stop("owner/failing");
    patiently("the end of a deleted worker's job").until(() -> pending("failing").isEmpty());
  }

  /** Returns when the effects are stored. */
  private void tell(String id, Message message) {
    var owner = node.worker(JobOwner.TYPE, id);
    var _ = owner.cast(message, DEADLINE).orElseThrow();
    var _ = owner.call(JobOwner.Get::new, DEADLINE).orElseThrow();
  }

  private void printResult(WorkerType<String, Message, String> type, String id) {
    String result =
        patiently(id)
            .until(
                () -> node.worker(type, id).call(JobOwner.Get::new, DEADLINE).orElseThrow(),
                it -> !it.isEmpty());
    System.out.println(id + ": " + result);
  }

  private List<String> pending(String job) {
    return node.ids(keepersOf(job), "", "", 10);
  }

  private boolean hasTag(String job, String tag) {
    return !node.idsTagged(keepersOf(job), tag, "", 1).isEmpty();
  }

  private WorkerType<?, ?, ?> keepersOf(String job) {
    return node.fleet().type("job." + job).orElseThrow();
  }
}
