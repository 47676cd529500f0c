package io.roster.junit.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.CallResult;
import io.roster.junit.Mode;
import io.roster.junit.TestCluster;
import io.roster.junit.deploy.Application.Order;
import io.roster.junit.deploy.Journal.Kind;
import io.roster.node.config.NodeOptions;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.worker.RosterModule;
import io.roster.worker.Workers;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Deploys version 2 of some applications on three nodes, rolls back, and deploys again. Node c goes
 * first each time, as a canary, and is the only one that runs jobs.
 */
final class Deploys {

  static final String FAILED = "failed: ";

  /** Covers the timers of the applications, and the retry of what waits for other code. */
  private static final Duration PAUSE = Duration.ofSeconds(90);

  private record Address(Application application, String id) {}

  private final IntFunction<List<Application>> builds;
  private final UnaryOperator<NodeOptions> store;
  private final Journal journal = new Journal();
  private final Set<Address> used = new HashSet<>();
  private final TestCluster cluster;
  private final Mode mode;

  /** The version of the nodes and clients that start next. */
  private volatile int version = 1;

  private Deploys(
      IntFunction<List<Application>> builds, Mode mode, UnaryOperator<NodeOptions> store) {
    this.builds = builds;
    this.mode = mode;
    this.store = store;
    RosterModule module =
        context -> {
          context.provide(Journal.class, journal);
          applications(version).forEach(it -> it.install(context));
        };
    cluster = mode.start(Stream.of("a", "b", "c").map(this::optionsOf).toList(), module);
  }

  /** {@code builds} gives the applications of versions 1 and 2 in the same order. */
  static Journal run(
      IntFunction<List<Application>> builds, Mode mode, UnaryOperator<NodeOptions> store) {
    var deploys = new Deploys(builds, mode, store);
    try (var _ = deploys.cluster) {
      deploys.replace(1, 2);
      deploys.replace(2, 1);
      deploys.touchStates(1);
      deploys.restart(2, "c", "a", "b");
      deploys.deliverStoredMail();
      deploys.touchStates(2);
    }
    return deploys.journal;
  }

  private List<Application> applications(int number) {
    return builds.apply(number);
  }

  private NodeOptions optionsOf(String node) {
    NodeOptions options = store.apply(Mode.options(node));
    options = mode == Mode.DEFAULT ? options : options.withQuorum("a", "b", "c");
    return node.equals("c") ? options.withRoles(Set.of("jobs")) : options;
  }

  private void restart(int next, String... nodes) {
    version = next;
    for (String node : nodes) {
      cluster.leave(node);
      var _ = cluster.addNode(optionsOf(node));
    }
  }

  private void replace(int from, int to) {
    for (Application it : applications(from)) {
      var _ = it.store(cluster.node(), "state" + from, 1).orElseThrow();
      var _ = it.order(cluster.node(), "timer" + from, Order.SCHEDULE, "");
      used.add(new Address(it, "timer" + from));
    }
    try (var client = cluster.client("a")) {
      restart(to, "c");
      exchange(from, to, client);
    }
    restart(to, "a", "b");
    deliverStoredMail();
    touchStates(from);
  }

  /** Nodes a and b have the version {@code from}, and so has the client. */
  private void exchange(int from, int to, Workers client) {
    Workers node = cluster.node("a");
    Workers canary = cluster.node("c");
    try (var canarysClient = cluster.client("c")) {
      for (int i = 0; i < applications(from).size(); i++) {
        Application old = applications(from).get(i);
        Application next = applications(to).get(i);
        String onOld = findWorker(old, from, "from" + from);
        String onNext = findWorker(old, to, "to" + to);
        for (Workers caller : List.of(node, client)) {
          note(old, Kind.MESSAGE, from, to, old.show(caller, onNext));
        }
        for (Workers caller : List.of(canary, canarysClient)) {
          note(old, Kind.REPLY, from, to, next.get(caller, onOld));
        }
        next.getFromAddedTypes(canary).forEach(it -> note(old, Kind.ADDED_TYPE, from, to, it));
        var _ = next.listen(canary, journal);
        var _ = next.listen(canarysClient, journal);
      }
      cluster.settle();
      // Workers may have moved to the canary meanwhile.
      for (Application old : applications(from)) {
        String receiver = findWorker(old, to, "to" + to);
        int sender = old.order(node, findWorker(old, from, "from" + from), Order.EMIT, receiver);
        assertThat(sender).as("the version of the sender").isEqualTo(from);
      }
      cluster.advance(Duration.ofSeconds(5));
    }
  }

  /** A node that has just joined may not have its shards of each type yet. */
  private String findWorker(Application application, int wanted, String prefix) {
    String id =
        await()
            .pollInSameThread()
            .pollDelay(Duration.ZERO)
            .atMost(Duration.ofMinutes(2))
            .until(() -> searchOrSettle(application, wanted, prefix), Optional::isPresent)
            .orElseThrow();
    used.add(new Address(application, id));
    return id;
  }

  private Optional<String> searchOrSettle(Application application, int wanted, String prefix) {
    Optional<String> id =
        IntStream.range(0, 200)
            .mapToObj(i -> prefix + "-" + i)
            .filter(it -> application.order(cluster.node("a"), it, Order.NOTHING, "") == wanted)
            .findFirst();
    if (id.isEmpty()) {
      cluster.settle();
    }
    return id;
  }

  /** Retries the dead letters too, as the manual advises after a deploy. */
  private void deliverStoredMail() {
    var inspector = ((NodeFleet) cluster.node().fleet()).admin().inspector();
    for (Address address : used) {
      inspector
          .find(address.application().type().nameOf(address.id()))
          .ifPresent(it -> it.mail().dead().forEach(dead -> inspector.decide(it, dead.id(), true)));
    }
    cluster.advance(PAUSE);
  }

  /** Reads the states that {@code writer} has stored, and overwrites them with the number 2. */
  private void touchStates(int writer) {
    for (Application it : applications(version)) {
      var found = it.store(cluster.node(), "state" + writer, 2);
      note(it, Kind.STATE, writer, version, found);
    }
  }

  private void note(Application of, Kind kind, int writer, int reader, CallResult<?> result) {
    String text =
        result instanceof CallResult.Failed<?>(var failure)
            ? FAILED + failure
            : result.orElseThrow().toString();
    journal.add(of.type().alias(), kind, writer, reader, text);
  }
}
