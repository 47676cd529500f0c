package io.roster.testkit.agent;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import io.roster.net.nodes.NodeEvent;
import io.roster.node.RosterNode;
import io.roster.node.groups.GroupEvent;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Calls every node through a client, registers names, joins groups, takes a lock and publishes,
 * until it is stopped. Reports each step as a line {@code traffic KIND …}. Times are {@link
 * System#nanoTime}, which all JVMs of a Linux machine share.
 */
public final class TrafficAgent {

  /** The prefix of the names that all nodes compete for. */
  static final String RACE = "race-";

  private static final String SHARED = "drill";
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration LOCKED = Duration.ofMillis(20);
  private static final int MEMBERS_MAX = 10;

  public record Publication(String node, long number) {}

  private final RosterNode node;
  private final Map<ProcessName, Pid> owned = new ConcurrentHashMap<>();
  private final Queue<Pid> joined = new ConcurrentLinkedQueue<>();
  private final Queue<Pid> monitored = new ConcurrentLinkedQueue<>();
  private final AtomicLong published = new AtomicLong();
  private volatile boolean isStopped;

  TrafficAgent(RosterNode node) {
    this.node = node;
  }

  void on(AgentLine line) {
    switch (line.word(0)) {
      case "start" -> start();
      case "stop" -> isStopped = true;
      case "state" -> state();
      default -> throw new IllegalArgumentException("expected start, stop or state, got: " + line);
    }
  }

  private void start() {
    var options = node.options();
    var client =
        RosterClient.builder(
                options.cluster(), options.security().clientSecret().orElseThrow().text())
            .address(node.linkAddress())
            .types(AgentEchoServer.types())
            .open();
    node.membership()
        .members()
        .forEach(member -> repeat(_ -> call(client, member.id().name().value())));
    var _ = node.system().spawn(this::listen);
    repeat(self -> self.spawn(this::register));
    repeat(this::join);
    repeat(this::lock);
    repeat(
        _ ->
            node.topics()
                .publish(
                    SHARED,
                    new Publication(node.id().name().value(), published.incrementAndGet())));
  }

  /** Runs {@code step} at the same times on all nodes, so that they compete. */
  private void repeat(ProcessBody step) {
    var _ =
        node.system()
            .spawn(
                self -> {
                  self.trapExits(true);
                  while (!isStopped) {
                    step.run(self);
                    Thread.sleep(PAUSE.minusNanos(System.nanoTime() % PAUSE.toNanos()));
                  }
                });
  }

  private void call(RosterClient client, String target) {
    long begun = System.nanoTime();
    CallResult<Long> result =
        client.call(
            ClientTarget.global(AgentEchoServer.nameOn(target)),
            reply -> new AgentEchoServer.Ask(begun, reply),
            TIMEOUT);
    if (result instanceof CallResult.Replied<Long>(Long answer)) {
      report(answer == begun ? "called" : "wrong", target);
    } else {
      report("failed", target);
    }
  }

  private void register(ProcessContext self) {
    var name = new ProcessName(RACE + System.nanoTime() / PAUSE.toNanos());
    var outcome = node.names().register(name, self.pid());
    if (outcome instanceof Registration.Registered) {
      owned.put(name, self.pid());
      report("granted", name);
      self.receive();
    } else if (outcome instanceof Registration.AlreadyRegistered) {
      report("denied", name);
    }
  }

  private void join(ProcessContext self) {
    Pid member = self.spawn(ProcessContext::receive);
    joined.add(member);
    node.groups().join(SHARED, member);
    report("joined");
    if (joined.size() > MEMBERS_MAX) {
      Pid oldest = joined.remove();
      if (ThreadLocalRandom.current().nextBoolean()) {
        node.groups().leave(SHARED, oldest);
      }
      self.exit(oldest, ExitReason.shutdown());
    }
  }

  private void lock(ProcessContext self) throws InterruptedException {
    var _ =
        node.locks()
            .withLock(
                SHARED,
                TIMEOUT,
                lock -> {
                  long from = System.nanoTime();
                  Thread.sleep(LOCKED);
                  long to = System.nanoTime();
                  if (lock.isHeld()) {
                    report("locked", lock.token(), from, to);
                  }
                  return self;
                });
  }

  private void listen(ProcessContext self) {
    node.nodes().monitor(self.pid());
    node.topics().subscribe(SHARED, self.pid());
    monitored.addAll(node.groups().monitor(SHARED, self.pid()));
    while (true) {
      switch (self.receive()) {
        case Publication(String from, long number) -> report("heard", from, number);
        case NodeEvent.Down(NodeId peer) -> report("down", peer.name());
        case GroupEvent.Joined event -> monitored.addAll(event.pids());
        case GroupEvent.Left event ->
            event.pids().stream()
                .filter(pid -> !monitored.remove(pid))
                .forEach(pid -> report("wrong", pid));
        default -> {}
      }
    }
  }

  private void state() {
    report(
        "state",
        words(owned.entrySet().stream().filter(name -> node.system().isAlive(name.getValue()))),
        words(
            node.names().names().entrySet().stream()
                .filter(name -> name.getKey().value().startsWith(RACE))),
        words(joined.stream()),
        words(node.groups().members(SHARED).stream()),
        words(monitored.stream()),
        node.locks().list().size());
  }

  private static String words(Stream<?> values) {
    return values.map(String::valueOf).collect(Collectors.joining(" "));
  }

  private void report(Object... words) {
    AgentLine.print("traffic", words);
  }
}
