package io.roster.core.internal.process;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.budget.OutputPace;
import io.roster.core.internal.carrier.ContextLoader;
import io.roster.core.internal.collection.ForwardingTable;
import io.roster.core.internal.collection.PidChain;
import io.roster.core.internal.collection.ProcessTable;
import io.roster.core.internal.holder.ProcessHolders;
import io.roster.core.internal.holder.ZombieWatch;
import io.roster.core.internal.hook.Boundary;
import io.roster.core.internal.hook.Reactor;
import io.roster.core.internal.hook.RemoteRouter;
import io.roster.core.internal.report.FailureLog;
import io.roster.core.internal.scheduler.Activity;
import io.roster.core.internal.scheduler.Dispatcher;
import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.naming.NameRegistry;
import io.roster.core.process.ExitHook;
import io.roster.core.process.ExitWatch;
import io.roster.core.process.Limits;
import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessExit;
import io.roster.core.process.ProcessExited;
import io.roster.core.process.ProcessInfo;
import io.roster.core.process.ProcessReport;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.Report;
import io.roster.core.process.RunsOn;
import io.roster.core.process.SendResult;
import io.roster.core.process.StartOptions;
import io.roster.core.process.StartOptions.StartRelations;
import io.roster.core.process.SystemStats;
import io.roster.core.process.TraceEvent;
import io.roster.core.process.Tracing;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.time.SystemTimers;
import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements {@link ProcessSystem} and holds the tables that its processes share. */
public final class ProcessRuntime implements ProcessSystem {

  final Pid outside;
  final Dispatcher dispatcher;
  final ProcessTable<ProcessCell> processes;
  final ForwardingTable forwards;
  final ByteBudget budget;
  final OutputPace outputPace;
  final LocalNames names = new LocalNames(this, new ConcurrentHashMap<>());
  final Aliases aliases = new Aliases();
  final SignalGateway gateway = new SignalGateway(this);
  final RemoteLinks remoteLinks = new RemoteLinks(this);
  final Linker linker = new Linker(this);
  final Exits exits = new Exits(this);
  final SignalSender sender = new SignalSender(this);
  final TimedSends timedSends = new TimedSends(this);
  final LongAdder refused = new LongAdder();

  /** How many timers of {@link #waits} belong to a {@link MailboxBacklog}. */
  final LongAdder backlogTimers = new LongAdder();

  /** For all code that this system runs: the loader of the thread that built it. */
  final ContextLoader loader = ContextLoader.current();

  /** Times out blocking waits. Always uses real time, even with custom {@link #timers}. */
  final SystemTimers waits;

  public final FailureLog failures;
  public final ZombieWatch zombies;
  public final ProcessHolders holders;

  volatile RemoteRouter router = RemoteRouter.NONE;

  private final NodeId node;
  private final Ticker ticker;
  private final Timers timers;
  private final Consumer<Report> reporter;
  private final Tracing tracing;
  private final Limits limits;
  private final AtomicLong ids = new AtomicLong();
  private final LongAdder expired = new LongAdder();
  private final ConcurrentHashMap<Class<?>, Object> extensions = new ConcurrentHashMap<>();
  private volatile boolean closed;

  ProcessRuntime(NodeId node, RuntimeBuilder builder) {
    this.node = node;
    outside = Pid.outside(node);
    ticker = builder.ticker;
    waits = new SystemTimers("timers@" + node.name());
    timers = builder.timers == null ? waits : builder.timers;
    failures = new FailureLog(Ticker.SYSTEM, waits);
    zombies = new ZombieWatch(ticker, timers, failures);
    holders = new ProcessHolders(zombies, this::codeOf);
    reporter = builder.reporter == null ? failures::report : builder.reporter;
    tracing = builder.tracing;
    limits = builder.limits;
    dispatcher = new Dispatcher(node.name());
    processes = new ProcessTable<>(node, limits.processesMax());
    forwards = new ForwardingTable(ticker);
    budget = ByteBudget.of(this);
    outputPace = new OutputPace(budget);
  }

  public static ProcessRuntime of(ProcessSystem system) {
    return (ProcessRuntime) system;
  }

  /** The code of a local process that has not exited. */
  public Optional<ProcessHolders.Code> codeOf(Pid pid) {
    return find(pid)
        .map(
            cell -> new ProcessHolders.Code(() -> cell.runner().label() + " " + pid, cell::thread));
  }

  /** Precedes the kill of a process that has had its time to act on the exit signal. */
  public void onOverdue(Pid pid, ExitReason signal) {
    if (holders.isInDrill()
        && info(pid).filter(it -> it.status() == ProcessInfo.Status.WAITING).isPresent()) {
      holders.ignores(pid, signal.getClass().getSimpleName());
    }
  }

  @Override
  public NodeId node() {
    return node;
  }

  @Override
  public Ticker ticker() {
    return ticker;
  }

  @Override
  public Timers timers() {
    return timers;
  }

  @Override
  public Tracing tracing() {
    return tracing;
  }

  @Override
  public void report(Report report) {
    guarded("reporter", () -> reporter.accept(report));
  }

  @Override
  public Pid spawn(ProcessBody body) {
    return runPlain(createPlain(body, currentCell(), StartRelations.NONE));
  }

  /** Like {@link #spawn(ProcessBody)}, for code that may compute or block in native calls. */
  public Pid spawnApart(ProcessBody body) {
    ProcessCell cell = createPlain(body, currentCell(), StartRelations.NONE);
    try {
      dispatcher.runApart(cell);
    } catch (OutOfMemoryError noThread) {
      exits.terminate(cell, new ExitReason.Crashed(noThread.toString()));
      exits.codeReturned(cell);
    }
    return cell.pid();
  }

  @Override
  public PendingStart<Pid> startAsync(ProcessBody body, StartOptions options) {
    return PlainRunner.start(this, body, options, cell -> {});
  }

  /** Starts a reactor. Only a process may ask for a link. */
  public Pid spawn(Reactor reactor, StartOptions options) {
    ProcessCell starter = currentCell();
    if (options.linked() && starter == null) {
      throw new IllegalStateException(
          "expected a start with a link inside a process, got: " + Thread.currentThread());
    }
    var runner = new ReactorRunner(reactor, options.runsOn(), options.relations());
    ProcessCell cell = create(runner, starter, mailboxMax(options), options.relations());
    runner.schedule(cell, false);
    return cell.pid();
  }

  @Override
  public boolean isAwaitedBy(Pid other) {
    ProcessCell cell = currentCell();
    while (cell != null && cell.runner().isAwaited()) {
      if (cell.isParent(other)) {
        return true;
      }
      cell = cell.parent().flatMap(this::find).orElse(null);
    }
    return false;
  }

  /** Creates a plain process, which does not run until {@link #runPlain}. */
  ProcessCell createPlain(
      ProcessBody body, @Nullable ProcessCell starter, StartRelations relations) {
    return create(new PlainRunner(body), starter, limits.mailboxMax(), relations);
  }

  ProcessCell createPlain(ProcessBody body, StartOptions options) {
    return create(new PlainRunner(body), currentCell(), mailboxMax(options), options.relations());
  }

  private int mailboxMax(StartOptions options) {
    return options.mailboxMax() == 0 ? limits.mailboxMax() : options.mailboxMax();
  }

  Pid runPlain(ProcessCell cell) {
    dispatcher.run(RunsOn.VIRTUAL, cell);
    return cell.pid();
  }

  private ProcessCell create(
      Runner runner, @Nullable ProcessCell starter, int mailboxMax, StartRelations relations) {
    PidChain ancestors = starter == null ? null : starter.ancestorsOfChildren();
    var cell = new ProcessCell(this, processes.nextPid(), ancestors, runner, mailboxMax);
    processes.add(cell.pid(), cell);
    // Add before checking: either close() sees the process, or this sees the close.
    if (closed) {
      processes.remove(cell.pid(), cell);
      throw new IllegalStateException("process system " + node + ": already closed");
    }
    if (starter != null) {
      linker.attachChild(starter, cell.pid(), relations);
      onSpawn(cell.pid());
    }
    if (relations.partner().isPresent()) {
      linker.link(cell, relations.partner().get());
    }
    return cell;
  }

  @Override
  public SendResult send(Destination to, Object message) {
    ProcessCell cell = liveCurrentCell();
    return cell == null
        ? sender.sendIsolated(outside, to, message)
        : sender.send(cell, to, message);
  }

  @Override
  public void inform(Pid to, Object event) {
    onEffect();
    find(to).ifPresent(cell -> cell.offerSystem(SignalSender.isolate(cell.boundary(), event)));
  }

  @Override
  public Optional<Executor> sendsThrough() {
    return Optional.ofNullable(liveCurrentCell()).map(ProcessCell::executor);
  }

  @Override
  public Pid self() {
    ProcessCell cell = liveCurrentCell();
    return cell == null ? outside : cell.pid();
  }

  @Override
  public Optional<ProcessContext> current() {
    return Optional.ofNullable(currentCell()).map(LocalContext::new);
  }

  @Override
  public void exit(Pid to, ExitReason reason) {
    ProcessCell cell = liveCurrentCell();
    if (cell == null) {
      exit(outside, to, reason);
    } else {
      sender.exit(cell, to, reason);
    }
  }

  void exit(Pid from, Pid to, ExitReason reason) {
    ExitReason.check(reason);
    if (isHere(to)) {
      find(to).ifPresent(cell -> exits.signal(cell, from, reason));
    } else {
      var unused = router.route(from, to, new Signal.Exit(from, reason, false));
    }
  }

  @Override
  public Optional<ExitReason> stop(Destination to, ExitReason reason, Duration timeout) {
    long startNanos = System.nanoTime();
    Pid self = self();
    Optional<ProcessCell> local = find(to);
    if (local.filter(cell -> cell.pid().equals(self)).isPresent()) {
      throw new IllegalStateException(
          "expected another process to stop, got: " + self + " calling itself");
    }
    if (local.filter(cell -> isAwaitedBy(cell.pid())).isPresent()) {
      throw new IllegalStateException(
          "expected no stop of a process that waits for the caller to start, got: " + to);
    }
    onEffect();
    var stop = new Signal.Stop(self, reason);
    Request end = Request.of(this).watch(local.<Destination>map(ProcessCell::pid).orElse(to));
    if (isHere(to)) {
      local.ifPresent(cell -> exits.stop(cell, stop));
    } else {
      var unused = router.route(self, to, stop);
    }
    Optional<ExitReason> ended = end.awaitFor(timeout).flatMap(Exits::reasonOf);
    end.cancel();
    ExitReason actual = ended.orElse(reason);
    return actual instanceof ExitReason.Moved(Pid next) && !actual.equals(reason)
        ? stop(next, reason, timeout.minusNanos(System.nanoTime() - startNanos))
        : ended;
  }

  @Override
  public ExitWatch watchExit(Pid pid) {
    return new Exits.RequestWatch(this, pid, Request.of(this).watch(pid));
  }

  @Override
  public boolean isAlive(Pid pid) {
    return find(pid).isPresent();
  }

  @Override
  public boolean onExit(Pid pid, ExitHook hook) {
    return find(pid).map(cell -> cell.update(it -> it.addHook(hook))).orElse(false);
  }

  @Override
  public void removeOnExit(Pid pid, ExitHook hook) {
    find(pid).ifPresent(cell -> cell.withRelations(it -> it.hooks().remove(hook) != null));
  }

  @Override
  public NameRegistry names() {
    return names;
  }

  @Override
  public boolean dropIfExpired(Signal.Message call) {
    Ref monitor = call.monitor();
    return drop(call.isExpired() || (monitor != null && !isWaiting(monitor)));
  }

  boolean isWaiting(Ref monitor) {
    return monitor.node().equals(node())
        ? aliases.isActive(new Alias(monitor.node(), monitor.id()))
        : gateway.isActive(monitor);
  }

  boolean dropIfOver(Request request) {
    return drop(request.isDone());
  }

  private boolean drop(boolean isOver) {
    if (isOver) {
      expired.increment();
    }
    return isOver;
  }

  @Override
  public Optional<ProcessInfo> info(Pid pid) {
    return find(pid).map(ProcessCell::info);
  }

  @Override
  public Optional<Object> label(Pid pid) {
    return find(pid).flatMap(ProcessCell::ownLabel);
  }

  @Override
  public List<Pid> processes() {
    return processesAfter(0, Integer.MAX_VALUE);
  }

  /** Up to {@code limit} live processes with a higher serial, in order. */
  public List<Pid> processesAfter(long serial, int limit) {
    return processes.after(serial, limit, ProcessCell::isAlive).stream()
        .map(ProcessCell::pid)
        .toList();
  }

  @Override
  public SystemStats.Mailboxes mailboxes() {
    var lengths = new IntSummaryStatistics();
    processes.forEach(cell -> lengths.accept(cell.mailboxLength()));
    return new SystemStats.Mailboxes(lengths.getSum(), Math.max(0, lengths.getMax()));
  }

  @Override
  public SystemStats stats() {
    return new SystemStats(
        processes.size(),
        names.size(),
        aliases.size(),
        gateway.size() + remoteLinks.size(),
        holders.countKilled(),
        refused.sum(),
        expired.sum());
  }

  /** The {@link #extension} of this type, if it exists. */
  public <T> @Nullable T findExtension(Class<T> type) {
    return type.cast(extensions.get(type));
  }

  /** The {@link #extension} that a cluster node installs at its start. */
  public <T> T nodeExtension(Class<T> type) {
    T found = findExtension(type);
    if (found == null) {
      throw new IllegalStateException("expected the processes of a cluster node, got: " + node());
    }
    return found;
  }

  /** Identifies the calling process, or else the thread. */
  public Object currentSender() {
    ProcessCell process = liveCurrentCell();
    return process == null ? Thread.currentThread() : process;
  }

  @Override
  public <T> T extension(Class<T> type, Supplier<T> factory) {
    if (!extensions.containsKey(type)) {
      // Not computeIfAbsent: a factory may block or use other extensions.
      synchronized (extensions) {
        if (!extensions.containsKey(type)) {
          extensions.put(type, factory.get());
        }
      }
    }
    return type.cast(requireNonNull(extensions.get(type)));
  }

  @Override
  public List<String> audit() {
    return new Audit(this).run();
  }

  /** Visits every process. For tests that wait until a node is idle. */
  public Activity activity() {
    return new Audit(this).activity();
  }

  @Override
  public Optional<Object> state(Pid pid, Duration timeout) {
    return find(pid).flatMap(cell -> Request.of(this).readState(cell, timeout));
  }

  @Override
  public boolean trace(Pid pid, Consumer<TraceEvent> tracer) {
    Optional<ProcessCell> cell = find(pid);
    cell.ifPresent(found -> found.traceTo(tracer));
    return cell.isPresent();
  }

  @Override
  public void stopTrace(Pid pid) {
    find(pid).ifPresent(cell -> cell.traceTo(null));
  }

  @Override
  public void suspend(Pid pid) {
    find(pid).ifPresent(ProcessCell::suspend);
  }

  @Override
  public void resume(Pid pid) {
    find(pid).ifPresent(ProcessCell::resume);
  }

  @Override
  public void close() {
    closed = true;
    for (ProcessCell cell : processes.all()) {
      exits.terminate(cell, ExitReason.killed());
    }
    dispatcher.close();
    waits.close();
    failures.flush();
  }

  boolean isHere(Destination to) {
    return switch (to) {
      case Pid(NodeId of, long serial) -> of.name().equals(node.name());
      case Alias(NodeId of, long id) -> of.name().equals(node.name());
      case Named(ProcessName name, NodeName of) -> of.equals(node.name());
    };
  }

  Optional<ProcessCell> find(Destination to) {
    return switch (to) {
      case Pid(NodeId of, long serial) when of.equals(node) -> {
        ProcessCell cell = processes.get(serial);
        yield cell != null && cell.isAlive() ? Optional.of(cell) : Optional.empty();
      }
      case Named(ProcessName name, NodeName of) when of.equals(node.name()) -> names.find(name);
      case Pid pid -> Optional.empty();
      case Named named -> Optional.empty();
      case Alias alias -> Optional.empty();
    };
  }

  /**
   * Like {@link #find}, but may return a dead process, whose closed mailbox then rejects the
   * message. This saves the sender a cache miss.
   */
  @Nullable ProcessCell receiver(Destination to) {
    return to instanceof Pid(NodeId of, long serial) && of.equals(node)
        ? processes.get(serial)
        : find(to).orElse(null);
  }

  /** The latest pid of a process that has moved or has a successor. */
  Optional<Pid> movedTo(Destination to) {
    Optional<Pid> latest = Optional.empty();
    Optional<Pid> next = to instanceof Pid pid ? forwards.find(pid) : Optional.empty();
    // Bounded, because two processes can name each other when they exit.
    for (int hops = 0; next.isPresent() && hops < ForwardingTable.SIZE_MAX; hops++) {
      latest = next;
      next = forwards.find(next.get());
    }
    return latest;
  }

  long nextId() {
    return ids.incrementAndGet();
  }

  @Nullable ProcessCell currentCell() {
    return ThreadContext.currentProcess() instanceof ProcessCell cell && equals(cell.system())
        ? cell
        : null;
  }

  /** Takes the result of a send that its sender does not see. */
  public void onUnseen(SendResult result) {
    if (result instanceof SendResult.Overloaded refusal) {
      budget.onDropped(refusal.destination());
    }
  }

  /**
   * Runs {@code send} through {@link #sendsThrough}. Until then, {@code message} draws from the
   * budget.
   */
  public void sendOrHold(Object message, Runnable send) {
    ProcessCell cell = liveCurrentCell();
    Executor executor = cell == null ? null : cell.executor();
    if (cell == null || executor == null) {
      send.run();
    } else {
      SignalSender.hold(cell, executor, message, send);
    }
  }

  /** Whether the calling process is a worker's. */
  public boolean isInWorker() {
    return SignalSender.boundaryOf(currentCell()) != null;
  }

  /** Whether this local process is a worker's. Its exit hooks may still ask. */
  public boolean isWorker(Pid pid) {
    return SignalSender.boundaryOf(receiver(pid)) != null;
  }

  /** Calls {@link Boundary#onEffect} if the calling process is a worker's. */
  public void onEffect() {
    Boundary boundary = SignalSender.boundaryOf(currentCell());
    if (boundary != null) {
      boundary.onEffect();
    }
  }

  /** Calls {@link Boundary#onSpawn} if the calling process is a worker's. */
  public void onSpawn(Pid child) {
    Boundary boundary = SignalSender.boundaryOf(currentCell());
    if (boundary != null) {
      boundary.onSpawn(child);
    }
  }

  /** Like {@link #currentCell}, but throws if the process is dead. */
  @Nullable ProcessCell liveCurrentCell() {
    ProcessCell cell = currentCell();
    if (cell != null) {
      cell.requireAlive();
    }
    return cell;
  }

  /** Like {@link #currentCell}, but null on a thread that the process has forked. */
  @Nullable ProcessCell threadOwner() {
    ProcessCell cell = currentCell();
    return cell != null && cell.runsOn(Thread.currentThread()) ? cell : null;
  }

  @Override
  public RuntimeException interrupted(String activity) {
    if (liveCurrentCell() != null) {
      return new ProcessExit(ExitReason.killed());
    }
    Thread.currentThread().interrupt();
    return new IllegalStateException("interrupted while " + activity);
  }

  @Override
  @SuppressWarnings("try") // the scope only needs closing
  public void guarded(String description, Runnable callback) {
    try (var scope = loader.enter()) {
      ThreadContext.runOutsideProcess(callback);
    } catch (ProcessExited e) {
      // The process that registered the callback has exited.
    } catch (RuntimeException thrown) {
      if (!"reporter".equals(description)) {
        report(new ProcessReport.CallbackFailed(description, thrown));
      }
    }
  }
}
