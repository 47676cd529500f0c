package io.roster.core.supervisor;

import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.Startable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a child to keep the handle that its first start returns. The answer of a supervisor
 * contains only the pid.
 */
record WithHandle<H>(Startable<H> child, AtomicReference<@Nullable H> handle)
    implements Startable<H> {

  /**
   * Starts a child and returns its handle.
   *
   * @param supervisor asks a supervisor to start the child
   * @param change changes the specification
   */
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
          "expected the start of child " + id + " to be left as it was, got another: " + started);
    }
    return kept;
  }

  /** Stores the handle before anybody is told that the child has started. */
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
