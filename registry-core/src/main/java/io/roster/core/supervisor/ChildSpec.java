package io.roster.core.supervisor;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Via;
import io.roster.core.process.PendingStart;
import io.roster.core.process.PlainProcess;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.Startable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * How a supervisor starts, restarts and stops a child. The child is always linked to it.
 *
 * @param id unique among siblings; dynamic supervisors ignore it
 * @param start creates a new instance for each start, for example {@code Counter::new}; runs in the
 *     supervisor
 * @see <a
 *     href="https://www.erlang.org/doc/apps/stdlib/supervisor.html#t:child_spec/0">child_spec</a>
 */
public record ChildSpec(
    String id, Supplier<? extends Startable<?>> start, StartOptions options, ChildPolicy policy) {

  public ChildSpec {
    if (id.isEmpty()) {
      throw new IllegalArgumentException("expected a child id of one character or more, got none");
    }
  }

  /** A permanent child with five seconds to stop. */
  public static ChildSpec worker(String id, Supplier<? extends Startable<?>> start) {
    return new ChildSpec(id, start, StartOptions.DEFAULT, ChildPolicy.WORKER);
  }

  /** A permanent child with unlimited time to stop. */
  public static ChildSpec supervisor(String id, Supplier<? extends Startable<?>> start) {
    return new ChildSpec(id, start, StartOptions.DEFAULT, ChildPolicy.SUPERVISOR);
  }

  /**
   * A plain process that runs {@code body} once. It is not restarted and has five seconds to stop.
   */
  public static ChildSpec task(String id, ProcessBody body) {
    return worker(id, () -> PlainProcess.of(body)).withRestart(Restart.TEMPORARY);
  }

  /**
   * A child with the defaults of its kind, worker or supervisor. To find out the kind, this method
   * creates the object for the first start. If that throws, the start will fail with the same
   * error.
   */
  public static ChildSpec of(String id, Supplier<? extends Startable<?>> start) {
    Startable<?> first;
    boolean supervises;
    try {
      first = start.get();
      supervises = first.isSupervisor();
    } catch (Throwable e) { // the start reports it
      return worker(id, start);
    }
    var unused = new AtomicReference<@Nullable Startable<?>>(first);
    Supplier<Startable<?>> makes =
        () -> {
          Startable<?> made = unused.getAndSet(null);
          return made == null ? start.get() : made;
        };
    return supervises ? supervisor(id, makes) : worker(id, makes);
  }

  public ChildSpec withId(String id) {
    return new ChildSpec(id, start, options, policy);
  }

  public ChildSpec withRestart(Restart restart) {
    return withPolicy(policy.withRestart(restart));
  }

  public ChildSpec withShutdown(Shutdown shutdown) {
    return withPolicy(policy.withShutdown(shutdown));
  }

  /** See {@link AutoShutdown}. */
  public ChildSpec significant(Restart restart) {
    return withPolicy(policy.asSignificant(restart));
  }

  /**
   * Makes a named child wait while another process has its name, at its start or after a name
   * conflict, and while its node has no quorum. Without this, a child whose name another process
   * has taken stays down. Waiting does not count towards the restart limit.
   *
   * <p>The release of the name wakes the child. Only a {@code NameRegistry} of your own is polled,
   * once a second.
   *
   * <p>A {@code DynamicSupervisor} keeps one such child for each name: {@code startChild} returns
   * {@code AlreadyStarted} while it runs, and {@code StandingBy} while it waits. {@code
   * terminateChild} finds a waiting child by its last pid, if it has run. At most 256 waiting
   * children start at once.
   */
  public ChildSpec standingBy() {
    return withPolicy(policy.asStandby());
  }

  public ChildSpec withOptions(StartOptions options) {
    return new ChildSpec(id, start, options, policy);
  }

  /** Registers the child under a local name. */
  public ChildSpec named(String name) {
    return withOptions(options.withName(new ProcessName(name)));
  }

  public ChildSpec named(Via via) {
    return withOptions(options.withName(via));
  }

  /** See {@link StartOptions#mailboxMax}. */
  public ChildSpec withMailboxMax(int mailboxMax) {
    return withOptions(options.withMailboxMax(mailboxMax));
  }

  private ChildSpec withPolicy(ChildPolicy changed) {
    return new ChildSpec(id, start, options, changed);
  }

  /**
   * Captures the handle of a child's first start, because a supervisor replies with the pid only.
   */
  record WithHandle<H>(Startable<H> child, AtomicReference<@Nullable H> handle)
      implements Startable<H> {

    static <H> H start(
        Function<ChildSpec, ChildResult> supervisor,
        String id,
        Supplier<? extends Startable<H>> child,
        UnaryOperator<ChildSpec> change) {
      var handle = new AtomicReference<@Nullable H>();
      ChildSpec spec = ChildSpec.of(id, () -> new WithHandle<>(child.get(), handle));
      Object started = supervisor.apply(change.apply(spec)).orElseThrow();
      H kept = handle.get();
      if (kept == null) {
        throw new IllegalStateException(
            "child " + id + " (" + started + ") has no handle: its start function was replaced");
      }
      return kept;
    }

    /** Stores the handle before the caller gets its reply. */
    @Override
    public PendingStart<H> begin(ProcessSystem system, StartOptions options) {
      return child
          .begin(system, options)
          .map(
              started -> {
                handle.compareAndSet(null, started);
                return started;
              });
    }

    @Override
    public boolean isSupervisor() {
      return child.isSupervisor();
    }
  }
}
