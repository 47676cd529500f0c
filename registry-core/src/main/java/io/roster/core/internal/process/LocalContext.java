package io.roster.core.internal.process;

import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.internal.scheduler.Deadlines;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Via;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessExit;
import io.roster.core.process.SendResult;
import io.roster.core.process.StartOptions;
import io.roster.core.process.StartOptions.StartRelations;
import io.roster.core.process.StartResult;
import io.roster.core.process.Startable;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.time.Timers.Scheduled;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

record LocalContext(ProcessCell cell) implements ProcessContext {

  /** A flush scans at most this many messages. */
  private static final int FLUSH_SCAN_MAX = 32;

  @Override
  public Pid pid() {
    return cell.pid();
  }

  @Override
  public ProcessRuntime system() {
    return cell.system();
  }

  @Override
  public Optional<Pid> parent() {
    return cell.parent();
  }

  @Override
  public List<Pid> ancestors() {
    return cell.ancestors();
  }

  @Override
  public SendResult send(Destination to, Object message) {
    cell.requireAlive();
    return system().sender.send(cell, to, message);
  }

  @Override
  public Scheduled sendAfter(Duration delay, Destination to, Object message) {
    cell.requireAlive();
    return system().sender.sendAfter(cell, delay, to, message);
  }

  @Override
  public void sendThrough(Executor executor) {
    cell.requireAlive();
    cell.sendThrough(executor);
  }

  @Override
  public Object receive(Predicate<Object> wanted) {
    return plain().receive(cell, wanted, Long.MAX_VALUE).orElseThrow();
  }

  @Override
  public Optional<Object> receive(Predicate<Object> wanted, Duration timeout) {
    return plain().receive(cell, wanted, Deadlines.saturatedNanos(timeout));
  }

  private PlainRunner plain() {
    cell.requireAlive();
    return switch (cell.runner()) {
      case PlainRunner plain when cell.runsOn(Thread.currentThread()) -> plain;
      case PlainRunner plain ->
          throw new IllegalStateException(
              "expected receive on the thread of process "
                  + pid()
                  + ", got: "
                  + Thread.currentThread());
      case ReactorRunner reactor ->
          throw new IllegalStateException(
              "expected receive in a plain process, got: the server " + pid());
    };
  }

  @Override
  public Pid spawn(ProcessBody body) {
    cell.requireAlive();
    return system().spawn(body);
  }

  @Override
  public Pid spawnLink(ProcessBody body) {
    cell.requireAlive();
    return system().runPlain(system().createPlain(body, cell, StartRelations.LINK));
  }

  @Override
  public Monitored spawnMonitor(ProcessBody body) {
    cell.requireAlive();
    ProcessCell child = system().createPlain(body, cell, StartRelations.NONE);
    Ref ref = monitor(child.pid());
    system().runPlain(child);
    return new Monitored(child.pid(), ref);
  }

  @Override
  public <H> StartResult<MonitoredHandle<H>> startMonitor(
      Startable<H> startable, StartOptions options) {
    if (!system().self().equals(pid())) {
      throw new IllegalStateException(
          "expected process " + pid() + " to start and monitor, got: " + Thread.currentThread());
    }
    var ref = new Ref(system().node(), system().nextId());
    boolean started = false;
    try {
      var outcome =
          startable
              .begin(system(), options.withMonitor(ref).awaited())
              .map(handle -> new MonitoredHandle<>(handle, ref))
              .await();
      started = outcome instanceof StartResult.Started<?>;
      return outcome;
    } finally {
      if (!started && cell.isAlive()) {
        var unused = demonitorAndFlush(ref);
      }
    }
  }

  @Override
  public void link(Pid other) {
    cell.requireAlive();
    system().sender.link(cell, other);
  }

  @Override
  public void unlink(Pid other) {
    cell.requireAlive();
    system().sender.unlink(cell, other);
  }

  @Override
  public Ref monitor(Destination target) {
    cell.requireAlive();
    return system().linker.monitor(cell, target);
  }

  @Override
  public Ref monitor(Via name) {
    cell.requireAlive();
    return system().linker.monitor(cell, name);
  }

  @Override
  public boolean demonitor(Ref monitor) {
    cell.requireAlive();
    system().onEffect();
    Optional<Relations.MonitorTarget> target =
        cell.withRelations(it -> Optional.ofNullable(it.monitors().remove(monitor)));
    target.ifPresent(known -> system().exits.stopWatching(monitor, known, pid()));
    return target.isPresent();
  }

  @Override
  public boolean demonitorAndFlush(Ref monitor) {
    boolean active = demonitor(monitor);
    if (!active && cell.mailbox().length() > FLUSH_SCAN_MAX) {
      cell.mailbox().flushLater(monitor);
    } else if (!active) {
      Predicate<Object> its =
          item -> item instanceof Signal.Down down && down.ref().equals(monitor);
      var unused =
          switch (cell.runner()) {
            case PlainRunner plain -> plain.drop(cell, its);
            case ReactorRunner reactor -> cell.mailbox().remove(its);
          };
    }
    return active;
  }

  @Override
  public Signal.Message envelope(Object message) {
    return cell.runner().envelope(message);
  }

  @Override
  public void refuse(Signal.Message call, ExitReason reason) {
    Ref caller = call.monitor();
    if (caller == null) {
      return;
    }
    if (caller.node().equals(system().node())) {
      system()
          .aliases
          .request(new Alias(caller.node(), caller.id()))
          .ifPresent(asked -> asked.serverEnded(pid(), reason));
    } else {
      var unused = system().gateway.failCall(caller, reason);
    }
  }

  @Override
  public boolean postponed(int messages) {
    cell.requireAlive();
    cell.mailbox().postpone(messages + cell.runner().savedLength());
    return cell.mailbox().hasRoom();
  }

  @Override
  public boolean trapExits(boolean trap) {
    cell.requireAlive();
    return cell.trapExits(trap);
  }

  @Override
  public boolean trapsExits() {
    return cell.trapsExits();
  }

  @Override
  public void setLabel(Object label) {
    cell.requireAlive();
    cell.update(it -> it.setLabel(label));
  }

  @Override
  public String label() {
    return cell.label();
  }

  @Override
  public void exit(ExitReason reason) {
    cell.requireAlive();
    throw new ProcessExit(reason);
  }

  @Override
  public void exit(Pid other, ExitReason reason) {
    cell.requireAlive();
    system().sender.exit(cell, other, reason);
  }

  @Override
  public Alias alias() {
    return newAlias(false);
  }

  @Override
  public Alias aliasForOne() {
    return newAlias(true);
  }

  @Override
  public boolean unalias(Alias alias) {
    cell.requireAlive();
    cell.withRelations(it -> it.aliases().remove(alias) != null);
    return system().aliases.remove(alias);
  }

  @Override
  public Registration register(ProcessName name) {
    cell.requireAlive();
    return system().names().register(name, pid());
  }

  @Override
  public boolean unregister(ProcessName name) {
    cell.requireAlive();
    return system().names().unregister(name, pid());
  }

  @Override
  public String toString() {
    return pid().toString();
  }

  private Alias newAlias(boolean once) {
    cell.requireAlive();
    var alias = new Alias(system().node(), system().nextId());
    if (cell.update(it -> it.addAlias(alias))) {
      system().aliases.put(alias, new Aliases.ToProcess(cell, once));
      if (!cell.isAlive()) {
        system().aliases.remove(alias);
      }
    }
    return alias;
  }
}
