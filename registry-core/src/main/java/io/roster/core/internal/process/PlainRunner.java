package io.roster.core.internal.process;

import io.roster.core.identity.Pid;
import io.roster.core.internal.budget.Charge;
import io.roster.core.internal.collection.PidChain;
import io.roster.core.internal.hook.Labelled;
import io.roster.core.internal.hook.MonitorEvent;
import io.roster.core.internal.process.Mailbox.SystemTask;
import io.roster.core.internal.scheduler.Deadlines;
import io.roster.core.internal.scheduler.ThreadContext;
import io.roster.core.process.ExitWatch;
import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessExit;
import io.roster.core.process.StartName;
import io.roster.core.process.StartOptions;
import io.roster.core.process.StartResult;
import io.roster.core.process.TraceEvent;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Runs a {@link ProcessBody} on a dedicated virtual thread, with selective receive. */
final class PlainRunner implements Runner {

  private static final int SPIN_PAUSES = 32;

  private final ProcessBody body;

  /** Lazily created by the process's thread. */
  private volatile @Nullable SaveQueue saved;

  private long handled;

  /** Whether a message has arrived since the last spin. */
  private boolean mayHaveMore;

  /** An approximate count that wraps at 256. */
  private byte wakes;

  private @Nullable PidChain callers;

  PlainRunner(ProcessBody body) {
    this.body = body;
  }

  void runFor(@Nullable PidChain callers) {
    this.callers = callers;
  }

  /** The callers of a task that {@code caller} starts. */
  static @Nullable PidChain callersFor(@Nullable ProcessCell caller) {
    if (caller == null) {
      return null;
    }
    PidChain before = caller.runner() instanceof PlainRunner own ? own.callers : null;
    return PidChain.prepend(caller.pid(), before);
  }

  @Override
  public List<Pid> callers() {
    PidChain known = callers;
    return known == null ? List.of() : known.pids();
  }

  /** Starts a process that registers its name first. {@code prepare} runs before the process. */
  static PendingStart<Pid> start(
      ProcessRuntime system,
      ProcessBody body,
      StartOptions options,
      Consumer<ProcessCell> prepare) {
    var start = new StartPromise<Pid>(system);
    var named = new NamedBody(body, options.name(), start);
    ProcessCell cell = system.createPlain(named, options);
    start.of(cell.pid(), options);
    ExitWatch exit = system.watchExit(cell.pid());
    exit.whenExited(reason -> start.complete(new StartResult.Failed<>(reason)));
    start.whenDone(result -> exit.cancel());
    prepare.accept(cell);
    system.runPlain(cell);
    return start;
  }

  private record NamedBody(ProcessBody body, StartName name, StartPromise<Pid> start)
      implements ProcessBody, Labelled {

    @Override
    public void run(ProcessContext self) throws Exception {
      Optional<StartResult<Pid>> failure = name.take(self.system(), self.pid());
      var result = failure.orElseGet(() -> new StartResult.Started<>(self.pid(), self.pid()));
      if (start.complete(result) && failure.isEmpty()) {
        body.run(self);
      }
    }

    @Override
    public String label() {
      return Labelled.of(body);
    }
  }

  @Override
  public void schedule(ProcessCell cell, boolean callerParks) {
    Thread parked = cell.thread().orElse(null);
    if (parked == null) {
      return;
    }
    // Let other threads use the carrier regularly; see VirtualThreadPool.
    if (++wakes == 0) {
      cell.system().dispatcher.wakeBehindOthers(parked);
    } else {
      ThreadContext.unpark(parked);
    }
  }

  @Override
  public void ended(ProcessCell cell, ExitReason reason) {}

  @Override
  public String label() {
    return Labelled.of(body);
  }

  @Override
  public long handled() {
    return handled;
  }

  @Override
  public int savedLength() {
    SaveQueue queue = saved;
    return queue == null ? 0 : queue.length;
  }

  @Override
  public void run(ProcessCell cell, ThreadContext context) {
    cell.enter(Thread.currentThread());
    @Nullable ExitReason reason = null;
    try {
      if (cell.isAlive()) {
        body.run(new LocalContext(cell));
      }
    } catch (Throwable thrown) {
      reason = Exits.reasonFor(cell, thrown);
    }
    Thread.interrupted(); // exit hooks run on this thread
    if (cell.isAlive()) {
      cell.system().exits.terminate(cell, reason == null ? ExitReason.normal() : reason);
    }
    cell.leave();
    cell.system().exits.codeReturned(cell);
  }

  /** Takes the oldest matching message. Returns empty on timeout. */
  Optional<Object> receive(ProcessCell cell, Predicate<Object> wanted, long nanos) {
    Optional<Object> kept = takeSaved(cell, wanted);
    if (kept.isPresent()) {
      return kept;
    }
    long deadline = Deadlines.after(nanos);
    while (true) {
      cell.requireAlive();
      Object item = next(cell);
      if (item == null && mayHaveMore && cell.system().dispatcher.maySpin()) {
        mayHaveMore = false;
        item = cell.spin().await(() -> next(cell), SPIN_PAUSES);
      }
      if (item == null) {
        if (Deadlines.hasPassed(deadline)) {
          return Optional.empty();
        }
        park(cell, deadline);
        continue;
      }
      Object message = select(cell, item, wanted);
      if (message != null) {
        return Optional.of(message);
      }
    }
  }

  /** Returns the message if it is wanted. A skipped one still counts against the mailbox limit. */
  private @Nullable Object select(ProcessCell cell, Object item, Predicate<Object> wanted) {
    boolean isSaved = false;
    try {
      Object message = unwrap(cell, item);
      if (message == null) {
        return null;
      }
      handled++;
      mayHaveMore = true;
      if (cell.isTraced()) {
        cell.trace(new TraceEvent.Took(cell.pid(), message));
      }
      if (wanted.test(message)) {
        return message;
      }
      Object skipped = item instanceof MonitorEvent ? item : message;
      Charge charge = cell.mailbox().takeCharge();
      save(charge == null ? skipped : new Charged(skipped, charge));
      isSaved = true;
      return null;
    } finally {
      if (!isSaved) {
        cell.mailbox().release();
      }
    }
  }

  private static @Nullable Object next(ProcessCell cell) {
    return cell.mailbox().take(cell);
  }

  private static @Nullable Object unwrap(ProcessCell cell, Object item) {
    return switch (item) {
      case Request request when cell.system().dropIfOver(request) -> null;
      case Request request -> {
        // From now on, the exit of this process fails the request.
        request.watch(cell);
        yield request.body();
      }
      case Signal.Message call -> cell.system().dropIfExpired(call) ? null : call.body();
      case Signal.Down down -> cell.mailbox().isFlushed(down) ? null : down;
      case MonitorEvent event -> event.isFlushed() ? null : event.body();
      case SystemTask task -> {
        task.run();
        yield null;
      }
      default -> item;
    };
  }

  private static void park(ProcessCell cell, long deadline) {
    if (cell.tryIdle()) {
      if (cell.isAlive()) {
        ProcessCell.park(cell, cell, deadline);
      }
      cell.stayActive();
    }
    if (Thread.interrupted()) {
      cell.requireAlive();
      throw new ProcessExit(ExitReason.killed());
    }
  }

  private void save(Object message) {
    SaveQueue queue = saved;
    if (queue == null) {
      queue = new SaveQueue();
      saved = queue;
    }
    queue.add(message);
  }

  private Optional<Object> takeSaved(ProcessCell cell, Predicate<Object> wanted) {
    SaveQueue queue = saved;
    return queue == null ? Optional.empty() : queue.take(cell.mailbox(), wanted);
  }

  boolean drop(ProcessCell cell, Predicate<Object> unwanted) {
    return takeSaved(cell, unwanted).isPresent() || cell.mailbox().remove(unwanted);
  }

  private record Charged(Object message, Charge charge) {}

  /** Messages that selective receives have skipped. Other threads read only the length. */
  private static final class SaveQueue {
    private final ArrayDeque<Object> messages = new ArrayDeque<>();
    private volatile int length;

    void add(Object message) {
      messages.add(message);
      length = messages.size();
    }

    Optional<Object> take(Mailbox mailbox, Predicate<Object> wanted) {
      for (Iterator<Object> each = messages.iterator(); each.hasNext(); ) {
        Object item = each.next();
        Object message = item instanceof Charged charged ? charged.message : item;
        if (message instanceof MonitorEvent event) {
          message = event.isFlushed() ? null : event.body();
        } else if (message instanceof Signal.Down down && mailbox.isFlushed(down)) {
          message = null;
        }
        if (message == null || wanted.test(message)) {
          each.remove();
          length = messages.size();
          mailbox.release();
          if (item instanceof Charged charged) {
            charged.charge.release();
          }
          if (message != null) {
            return Optional.of(message);
          }
        }
      }
      return Optional.empty();
    }
  }
}
