package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration.Registered;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Done;
import io.roster.net.wire.RegistryReply.Granted;
import io.roster.net.wire.RegistryReply.Opened;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryRequest.Renew;
import io.roster.node.RosterNode;
import io.roster.node.config.NodeOptions;
import io.roster.node.leases.internal.RegistryService;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import io.roster.node.raftregistry.internal.handover.Handover;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Turns the quorum on node by node, and fails one node at a random step of the import. A seed fixes
 * the requests and faults, but not the order of threads, so the checks hold for any order.
 */
@Tag("slow")
@Timeout(300)
class RandomHandoverTest {
  private static final List<String> NODES = List.of("a", "b", "c", "d", "e");

  @AutoClose
  private final TestCluster cluster =
      TestCluster.start(
          NODES.stream().map(NodeOptions::loopback).toList(), TestStore.of(RosterCluster.DATABASE));

  private final Random random = new Random();
  private final List<Owner> owners = new CopyOnWriteArrayList<>();
  private final List<CompletableFuture<?>> requests = new CopyOnWriteArrayList<>();
  private int attempts;

  /** A confirmed owner. The check asserts that a node knows it. */
  private record Owner(String name, BooleanSupplier mustStay, Consumer<RosterNode> check) {}

  static LongStream seeds() {
    long first = Long.getLong("handover.first", 1);
    return LongStream.range(first, first + Long.getLong("handover.seeds", 2));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void no_confirmed_owner_is_lost_or_doubled_and_all_requests_finish(long seed) {
    random.setSeed(new SplittableRandom(seed).nextLong());
    var order = new ArrayList<>(NODES);
    Collections.shuffle(order, random);
    String last = order.removeLast();
    for (String node : order) {
      prepare(NODES).forEach(Runnable::run);
      stop(node);
      startWithVoters(node);
    }

    TestNode victim = cluster.find(pick(order));
    // A node that is cut off in the default mode promises nothing for its new grants.
    var others = order.stream().filter(it -> !it.equals(victim.name().value())).toList();
    prepare(others).forEach(request -> duringImport(others, request));
    boolean isCut = random.nextBoolean();
    duringImport(order, () -> fail(victim, isCut));
    stop(last);
    prepare(others).forEach(Runnable::run);
    cluster.settle();
    recover(victim);
    startWithVoters(last);
    prepare(NODES).forEach(Runnable::run);
    cluster.settle();

    assertThat(requests).allMatch(CompletableFuture::isDone);
    var kept = owners.stream().filter(it -> it.mustStay.getAsBoolean()).toList();
    assertThat(kept).map(Owner::name).isNotEmpty().doesNotHaveDuplicates();
    for (RosterNode node : cluster.nodes()) {
      assertThat(service(node).directory().currentName("free")).isEmpty();
      kept.forEach(it -> it.check.accept(node));
    }
  }

  private void stop(String node) {
    if (random.nextBoolean()) {
      cluster.kill(node);
    } else {
      cluster.leave(node);
    }
  }

  private void startWithVoters(String node) {
    cluster.addNode(NodeOptions.loopback(node).withQuorum("a", "b", "c"));
  }

  /** A stalled node keeps its links until the cluster next updates its members. */
  private static void fail(TestNode victim, boolean isCut) {
    if (isCut) {
      victim.stores.side = victim.stores.side.split();
      victim.view.updateMetadata(it -> it); // updates the links
    } else {
      victim.state = TestNode.State.PAUSED;
      victim.inbox.hold();
    }
  }

  private void recover(TestNode victim) {
    String name = victim.name().value();
    if (random.nextBoolean()) {
      cluster.kill(name);
      startWithVoters(name);
    } else if (victim.isRunning()) {
      cluster.heal();
    } else {
      cluster.resume(name);
    }
  }

  /** Runs the action a few tasks after one of the nodes has reached a random stage. */
  private void duringImport(List<String> nodes, Runnable action) {
    TestNode node = cluster.find(pick(nodes));
    HandoverStage from =
        pick(
            Stream.of(HandoverStage.values())
                .filter(HandoverStage.DEFAULT_MODE::isBefore)
                .toList());
    int tasks = random.nextInt(8);
    var isDue = new AtomicBoolean(true);
    Handover.of(node.system)
        .onStage(
            stage -> {
              if (!stage.isBefore(from) && isDue.getAndSet(false)) {
                after(node, tasks, action);
              }
            });
  }

  private static void after(TestNode node, int tasks, Runnable action) {
    node.inbox.execute(tasks == 0 ? action : () -> after(node, tasks - 1, action));
  }

  /** Attempts that do not block. The range of names grows, so some are taken and some are free. */
  private List<Runnable> prepare(List<String> nodes) {
    var all = new ArrayList<Runnable>();
    for (int i = 0; i < 12; i++) {
      RosterNode node = cluster.node(pick(nodes));
      String name = "n" + random.nextInt(1 + attempts++ / 2);
      all.add(random.nextInt(3) == 0 ? byProcess(node, name) : byLease(node, name));
    }
    return all;
  }

  private Runnable byProcess(RosterNode node, String name) {
    Pid pid = node.system().spawn(self -> self.receive(Void.class));
    var owner =
        new Owner(
            name,
            () -> node.system().isAlive(pid),
            it -> assertThat(it.names().whereis(name)).contains(pid));
    return () ->
        requests.add(
            node.names()
                .registerAsync(new ProcessName(name), pid, Map.of())
                .thenAccept(
                    result -> {
                      if (result instanceof Registered) {
                        owners.add(owner);
                      }
                    }));
  }

  private Runnable byLease(RosterNode node, String name) {
    boolean isLock = random.nextBoolean();
    var opening = service(node).open(Duration.ofMinutes(30).toMillis());
    return () ->
        requests.add(
            opening.thenAccept(
                reply -> {
                  if (reply instanceof Opened it) {
                    acquire(
                        node,
                        new Acquire(it.lease(), name, isLock, Map.of(), 0, 0),
                        isLock ? "lock " + name : name);
                  }
                }));
  }

  private void acquire(RosterNode node, Acquire request, String name) {
    requests.add(
        service(node)
            .submit(request)
            .thenAccept(
                reply -> {
                  if (reply instanceof Granted grant) {
                    owners.add(new Owner(name, () -> true, it -> assertHeld(it, request, grant)));
                  }
                }));
  }

  private static void assertHeld(RosterNode node, Acquire request, Granted grant) {
    RegistryReply again = service(node).submit(request).join();
    assertThat(again)
        .as("%s", request)
        .isInstanceOfSatisfying(
            Granted.class, it -> assertThat(it.token()).isEqualTo(grant.token()));
    assertThat(service(node).submit(new Renew(request.lease())).join()).isEqualTo(new Done());
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private static RegistryService service(RosterNode node) {
    return RegistryService.of(node.system());
  }
}
