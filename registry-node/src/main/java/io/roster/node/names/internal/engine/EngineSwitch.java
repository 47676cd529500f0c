package io.roster.node.names.internal.engine;

import com.google.common.collect.Maps;
import io.roster.core.machine.Host;
import io.roster.core.machine.Machine;
import io.roster.core.machine.Scheduler;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Passes inputs to a machine of the default mode, and later to its successor. Requests wait in
 * between, and the successor repeats those without a reply. Confined to the machine's thread.
 */
public final class EngineSwitch<I, E> {
  /** Further requests fail at once. */
  static final int WAITING_MAX = 200_000;

  static final Duration WAIT = Duration.ofSeconds(10);

  public static final String MOVING = "the node is moving to the voters' log";

  private final Scheduler thread;
  private final Host<I, E> host;

  /** The links and members that are up, for a machine that starts late. */
  private final Map<Object, I> peers = new LinkedHashMap<>();

  private final Map<Long, Request<I>> requests = new LinkedHashMap<>();
  private boolean isRunning;
  private String obstacle = MOVING;

  private record Request<I>(I input, long deadlineNanos, Runnable fail) {}

  public EngineSwitch(Machine<I, E> machine, Scheduler thread, Consumer<E> effects) {
    this.thread = thread;
    var whileRunning =
        new Machine<I, E>() {
          @Override
          public List<E> handle(I input, long nowNanos) {
            return isRunning ? machine.handle(input, nowNanos) : List.of();
          }

          @Override
          public List<E> tick(long nowNanos) {
            return isRunning ? machine.tick(nowNanos) : List.of();
          }

          @Override
          public long wakeNanos() {
            return isRunning ? machine.wakeNanos() : NEVER;
          }
        };
    host = new Host<>(whileRunning, thread, effects);
  }

  public boolean isRunning() {
    return isRunning;
  }

  public void start() {
    isRunning = true;
    peers.values().forEach(host::handle);
    unanswered().forEach(host::handle);
  }

  public void stop() {
    isRunning = false;
    long soonest = thread.nowNanos() + WAIT.toNanos();
    requests.replaceAll((_, it) -> new Request<>(it.input, soonest, it.fail));
  }

  /** Only a running machine gets it. */
  public void tell(I input) {
    host.handle(input);
  }

  public void tellOfPeer(Object key, boolean isUp, I input) {
    peers.compute(key, (_, _) -> isUp ? input : null);
    tell(input);
  }

  public void ask(long ticket, I input, Runnable fail) {
    if (!isRunning && requests.size() >= WAITING_MAX) {
      fail.run();
    } else {
      requests.put(ticket, new Request<>(input, thread.nowNanos() + WAIT.toNanos(), fail));
      tell(input);
    }
  }

  public void answered(long ticket) {
    requests.remove(ticket);
  }

  public List<I> unanswered() {
    return requests.values().stream().map(Request::input).toList();
  }

  public void fail(long ticket) {
    Optional.ofNullable(requests.remove(ticket)).ifPresent(it -> it.fail.run());
  }

  void failIf(Predicate<I> test) {
    List.copyOf(Maps.filterValues(requests, it -> test.test(it.input)).keySet())
        .forEach(this::fail);
  }

  /** Why requests fail. */
  public String obstacle() {
    return obstacle;
  }

  public void failLate(String reason) {
    obstacle = reason;
    long now = thread.nowNanos();
    List.copyOf(Maps.filterValues(requests, it -> !isRunning && it.deadlineNanos <= now).keySet())
        .forEach(this::fail);
  }

  public void repeatOn(Consumer<I> successor) {
    List<I> inputs = unanswered();
    requests.clear();
    inputs.forEach(successor);
  }
}
