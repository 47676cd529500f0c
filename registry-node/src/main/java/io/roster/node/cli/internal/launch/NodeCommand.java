package io.roster.node.cli.internal.launch;

import com.google.common.base.Throwables;
import io.roster.net.internal.input.OptionNames;
import io.roster.node.NodeStartException;
import io.roster.node.RosterNode;
import io.roster.node.admin.Json;
import io.roster.node.cli.CommandFailure;
import io.roster.node.cli.RosterCommand;
import io.roster.node.cli.internal.console.AdminConsole;
import io.roster.node.cli.internal.console.StopSignals;
import io.roster.node.config.BadOption;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import io.roster.node.config.internal.NoStoreException;
import io.roster.node.config.internal.Preflight;
import io.roster.node.config.internal.StoreUrl;
import io.roster.node.internal.NodeParts;
import io.roster.node.quorum.internal.QuorumHealth;
import io.roster.node.quorum.internal.Tenure;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code roster node}: runs one node until Ctrl-C or SIGTERM, then leaves gracefully. */
@Command(
    name = "node",
    description = {
      "Runs one node until Ctrl-C or SIGTERM, then leaves: its workers move to other nodes.",
      "A second Ctrl-C stops it at once."
    },
    footer = {
      "",
      "Options can also be set in a file or the environment: see reference.conf.",
      "--check exits with 0 if it finds nothing, with 2 for an invalid option or jar, and else with 1.",
      "With --against, it exits with 0 if a deploy and its rollback are safe, 1 if calls or stored data break,"
          + " 2 for an invalid option or jar, 3 if it needs two steps, and 4 if there is no rollback:",
      "  roster node --check --module new.jar --against old.jar",
      "Three nodes on this machine:",
      "  roster node --name a --port 7001",
      "  roster node --name b --port 7002 --seeds 127.0.0.1:7001",
      "  roster node --name c --port 7003 --seeds 127.0.0.1:7001,127.0.0.1:7002"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before call
public final class NodeCommand implements RosterCommand {

  /** A node whose voters are up gets the quorum within this time. */
  private static final Duration QUIET_WAIT = Duration.ofSeconds(6);

  private static final String NO_QUORUM = " waits for the quorum: ";

  @Spec private CommandSpec spec;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "File in HOCON, JSON, properties or YAML. Flags override it.")
  private Path config = Path.of("");

  @Option(
      names = "--port",
      paramLabel = "N",
      description =
          "Gossip at N, links at N+100, admin at N+200, Hazelcast at N+300. 0: any. Default: 7001.")
  private @Nullable Integer port;

  @Option(
      names = "--json",
      description =
          "Print a line of JSON when the node is ready and when it has left, or for --check.")
  private boolean json;

  @Option(
      names = "--check",
      description =
          "Do not start: read the options, load the modules, and list what a start would refuse."
              + " Opens no port or store, and changes no file.")
  private boolean isCheck;

  @Option(
      names = "--against",
      paramLabel = "JAR",
      description =
          "With --check: only compare the types of --module with those of this deployed build, and"
              + " tell whether a rolling deploy is safe. Both may be Spring Boot jars. Repeatable.")
  private List<Path> oldJars = new ArrayList<>();

  @Option(
      names = "--ready-within",
      paramLabel = "SECONDS",
      defaultValue = "60",
      description =
          "Exit with 1 if the node is not ready in time. 0: no limit. Default: ${DEFAULT-VALUE}.")
  private String readyWithin;

  @Option(
      names = "--wait-for-quorum",
      description = "Wait for the quorum without a limit. --ready-within counts from then on.")
  private boolean waitsForQuorum;

  @Override
  public Integer call() throws InterruptedException {
    warnOfSystemProperties();
    if (!oldJars.isEmpty()) {
      return compare();
    }
    if (isCheck) {
      return check();
    }
    Duration limit = readyLimit();
    NodeOptions options = options(Preflight.ofStart());

    var stopRequested = new CountDownLatch(1);
    StopSignals.onStop(stopRequested::countDown, () -> note("roster: stopped at once"));
    RosterNode node;
    try {
      node = RosterNode.builder(options).withModulesFound().withoutShutdownHook().start();
    } catch (NodeStartException e) {
      throw CommandFailure.failed(
          describeStores(e)
              .orElse(
                  options.modules().isEmpty() ? e.getMessage() : withRootCause(e.getMessage(), e)));
    }
    return run(node, stopRequested, limit);
  }

  private Duration readyLimit() {
    return AdminConsole.duration("--ready-within", readyWithin);
  }

  private NodeOptions options(Preflight preflight) {
    var options =
        OptionsReader.layered(config, System.getenv(), NodeFlags.values(spec, port), preflight)
            .node();
    if (waitsForQuorum && options.quorumVoters().isEmpty()) {
      preflight.refuse(
          new BadOption("--wait-for-quorum", "voters, such as --quorum a,b,c", "none"));
    }
    return options;
  }

  private int check() {
    var preflight = Preflight.ofDryRun();
    var _ = preflight.option(this::readyLimit);
    Optional<NodeOptions> options = preflight.option(() -> options(preflight));
    List<String> modules = options.map(it -> RosterNode.dryRun(it, preflight)).orElse(List.of());
    var report = CheckReport.of(options, modules, preflight, this::describeStores);
    println(json ? Json.line(report) : report.text());
    return report.exitCode();
  }

  private int compare() {
    if (!isCheck) {
      throw CommandFailure.usage("option --against: expected --check with it, got: no --check");
    }
    var values = new HashMap<>(NodeFlags.values(spec, port));
    values.putIfAbsent("roster.name", "check"); // a build server has no name for a node
    var report =
        AgainstReport.of(oldJars, OptionsReader.layered(config, System.getenv(), values).node());
    if (json) {
      println(Json.line(report));
    } else {
      report.print(spec.commandLine().getOut());
    }
    return report.exitCode();
  }

  /** Present if the node lacks a store. Shows the choices where the user has put the options. */
  private Optional<String> describeStores(Throwable refusal) {
    return NoStoreException.findIn(refusal)
        .map(
            it ->
                config.toString().isEmpty()
                    ? it.describe("--store %s")
                    : it.describe("roster.store: \"%s\"") + ". The flag is --store");
  }

  /** A module's exception may only wrap the cause, or have no message. */
  static String withRootCause(String message, Throwable e) {
    Throwable root = Throwables.getRootCause(e);
    boolean isTold = root.getMessage() != null && message.contains(root.getMessage());
    return message + (isTold ? "" : " (" + StoreUrl.hideIn(root.toString()) + ")");
  }

  /** A Spring application reads them, so users expect the same here. */
  private void warnOfSystemProperties() {
    for (String key : OptionsReader.defaults().keySet()) {
      if (System.getProperty(key) != null) {
        note(
            "roster: ignoring the system property %s; set %s instead"
                .formatted(key, OptionNames.variable(key)));
      }
    }
  }

  private int run(RosterNode node, CountDownLatch stopRequested, Duration limit)
      throws InterruptedException {
    var replaced = node.replaced();
    var refused = node.refused();
    var failed = node.failed();
    var _ = CompletableFuture.anyOf(replaced, refused, failed).thenRun(stopRequested::countDown);
    if (!awaitReady(node, stopRequested, limit)) {
      var readiness = node.view().readiness();
      node.leave();
      throw CommandFailure.failed(
          "expected the node to be ready within %s s (--ready-within), got: %s"
              .formatted(limit.toSeconds(), readiness.failing()));
    }
    if (stopRequested.getCount() > 0) {
      printReady(node);
    }
    stopRequested.await();
    if (replaced.isDone()) {
      throw CommandFailure.failed(
          "expected one node named %s in the cluster, got: %s, which has replaced %s; give one of them another --name"
              .formatted(node.id().name(), replaced.join(), node.id()));
    }
    if (refused.isDone()) {
      String reason = refused.join();
      throw CommandFailure.failed(
          reason.startsWith("expected ")
              ? reason
              : "expected the other nodes to accept this one, got: " + reason);
    }
    if (failed.isDone()) {
      throw CommandFailure.failed("the supervisor of the node's parts exited: " + failed.join());
    }
    // A blocked output must not keep the node from leaving.
    var notice = Thread.ofPlatform().daemon().start(() -> printLeaving(node));
    var _ = notice.join(Duration.ofMillis(100));
    var report = node.leave();
    notice.join();
    if (json) {
      var line = new LinkedHashMap<String, Object>();
      line.put("event", "left");
      line.put("node", node.id().name().value());
      line.put("workersMoved", report.workersMoved());
      line.put("workersStopped", report.workersStopped());
      line.put("tookMs", report.took().toMillis());
      println(Json.line(line));
    } else {
      println("node " + node.id().name() + " has left: " + report);
    }
    if (node.leaveFailure().isPresent()) {
      throw CommandFailure.failed(node.leaveFailure().get());
    }
    return OK;
  }

  private boolean awaitReady(RosterNode node, CountDownLatch stopRequested, Duration limit)
      throws InterruptedException {
    long start = System.nanoTime();
    long deadline = start + limit.toNanos();
    boolean hasTold = false;
    while (!node.view().readiness().ready()) {
      Optional<String> obstacle = obstacleOf(node);
      boolean lacksQuorum = obstacle.isPresent();
      if (lacksQuorum) {
        long now = System.nanoTime();
        deadline = waitsForQuorum ? now + limit.toNanos() : deadline;
        if (!hasTold && now - start >= QUIET_WAIT.toNanos()) {
          hasTold = true;
          note("roster: node " + node.id().name() + NO_QUORUM + obstacle.get());
        }
      }
      if (stopRequested.await(20, TimeUnit.MILLISECONDS)) {
        return true;
      }
      boolean hasLimit = limit.isPositive() && !(waitsForQuorum && lacksQuorum);
      if (hasLimit && System.nanoTime() - deadline > 0) {
        return false;
      }
    }
    return true;
  }

  private void printLeaving(RosterNode node) {
    if (!json) {
      println("node " + node.id().name() + " is leaving (Ctrl-C again to stop it at once)");
    }
  }

  private static Optional<String> obstacleOf(RosterNode node) {
    return node.quorum().isHeld()
        ? NodeParts.logOf(node.system()).flatMap(it -> it.obstacleOf(node.id().name().value()))
        : Optional.of("it " + QuorumHealth.of(Tenure.of(node.system())).count());
  }

  private void printReady(RosterNode node) {
    if (json) {
      var line = new LinkedHashMap<String, Object>();
      line.put("event", "ready");
      line.put("node", node.id().name().value());
      line.put("incarnation", node.id().incarnation());
      line.put("gossip", text(node.gossipAddress()));
      line.put("link", text(node.linkAddress()));
      line.put("admin", text(node.adminAddress()));
      line.put("arbiter", text(node.arbiterAddress()));
      node.httpAddress().ifPresent(http -> line.put("http", text(http)));
      line.put("pid", ProcessHandle.current().pid());
      println(Json.line(line));
    } else {
      println(
          "node %s is ready: gossip %s, links %s, admin %s"
                  .formatted(
                      node.id(), text(node.gossipAddress()), text(node.linkAddress()), page(node))
              + node.httpAddress().map(http -> ", http " + text(http)).orElse(""));
    }
  }

  private void note(String line) {
    AdminConsole.println(spec.commandLine().getErr(), line);
  }

  private void println(String line) {
    AdminConsole.println(spec.commandLine().getOut(), line);
  }

  private static String page(RosterNode node) {
    var bind = node.adminAddress().getAddress();
    boolean isThisMachine = bind.isLoopbackAddress() || bind.isAnyLocalAddress();
    boolean tls = node.options().security().certificates().isPresent() && !isThisMachine;
    return (tls ? "https://" : "http://") + text(node.adminAddress()) + "/";
  }

  private static String text(InetSocketAddress address) {
    return HostPort.of(address).toString();
  }

  /** Whether a line of a node's log is a notice, although it may begin like an error. */
  static boolean isNotice(String line) {
    return line.contains(NO_QUORUM);
  }
}
