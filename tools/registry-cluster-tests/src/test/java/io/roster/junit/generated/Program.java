package io.roster.junit.generated;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.junit.FailingDatabase;
import io.roster.junit.generated.Script.Kind;
import io.roster.junit.generated.Script.Setup;
import io.roster.junit.generated.ScriptedWorker.Message;
import io.roster.junit.generated.ScriptedWorker.Terminating;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.node.locks.HeldLock;
import io.roster.worker.ModuleContext;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

/** The worker types of a script, and what its processes on all nodes share. Thread-safe. */
final class Program implements NodeModule {

  /** In real time. Only a hang reaches it. */
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  static final Duration IDLE = Duration.ofSeconds(5);
  static final Duration EXPIRY = Duration.ofSeconds(15);

  record Holder(String name, Pid pid, HeldLock lock) {}

  final Script script;
  final History history;
  final ScriptedJobs jobs;
  final FailingDatabase database = new FailingDatabase(8);
  final Instant origin = Instant.ofEpochMilli(System.currentTimeMillis());
  final Map<NodeId, ProcessSystem> systems = new ConcurrentHashMap<>();
  final Set<Integer> endedJobs = ConcurrentHashMap.newKeySet();
  final List<Holder> holders = new CopyOnWriteArrayList<>();
  final List<CompletableFuture<?>> calls = new CopyOnWriteArrayList<>();

  /** The very lists that senders have put into messages. */
  final Set<Object> baggage = Collections.synchronizedSet(Sets.newIdentityHashSet());

  /** From then on, jobs do nothing and timers cancel themselves, so that all work ends. */
  volatile boolean isOver;

  private final Map<Kind, WorkerType<List<Integer>, Message, String>> types =
      new EnumMap<>(Kind.class);

  Program(Script script, History history) {
    this.script = script;
    this.history = history;
    jobs = new ScriptedJobs(history);
    script.roles().forEach(role -> types.computeIfAbsent(role.kind(), this::define));
  }

  private WorkerType<List<Integer>, Message, String> define(Kind kind) {
    Setup setup = script.setup();
    Class<? extends ScriptedWorker> server =
        setup.hasTerminate() ? Terminating.class : ScriptedWorker.class;
    Function<WorkerContext, ScriptedWorker> factory =
        it -> setup.hasTerminate() ? new Terminating(this, it) : new ScriptedWorker(this, it);
    WorkerType<List<Integer>, Message, String> type =
        switch (kind) {
          case DECLARED ->
              WorkerType.of("declared", server, String.class, (it, _) -> factory.apply(it));
          case LASTING -> WorkerType.perId("lasting", server, factory).withIdleTimeout(IDLE);
          case EXPIRING ->
              WorkerType.perId("expiring", server, factory)
                  .withIdleTimeout(IDLE)
                  .withExpiry(EXPIRY);
        };
    type =
        type.withMerge(
            (one, other) -> Stream.concat(one.stream(), other.stream()).distinct().toList());
    type = setup.isExactlyOnce() ? type.withExactlyOnce() : type;
    return switch (setup.limit()) {
      case NONE -> type;
      case OUTBOX -> type.withOutboxMax(1);
      case MAILBOX -> type.withMailboxMax(2);
    };
  }

  @Override
  public void install(ModuleContext context) {
    context.message("scripted", Message.class);
    types.values().forEach(context::worker);
    jobs.install(context);
  }

  @Override
  public void start(RosterNode node) {
    systems.put(node.id(), node.system());
  }

  WorkerType<List<Integer>, Message, String> typeOf(int worker) {
    return requireNonNull(types.get(script.roles().get(worker).kind()));
  }

  String idOf(int worker) {
    return script.roles().get(worker).id();
  }

  long millisOf(Instant time) {
    return Duration.between(origin, time).toMillis();
  }

  boolean isAlive(Pid pid) {
    return requireNonNull(systems.get(pid.node())).isAlive(pid);
  }
}
