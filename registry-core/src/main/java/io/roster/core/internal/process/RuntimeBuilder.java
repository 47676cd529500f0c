package io.roster.core.internal.process;

import static java.util.Objects.requireNonNull;

import io.roster.core.identity.NodeId;
import io.roster.core.process.Limits;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.Report;
import io.roster.core.process.Tracing;
import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The service that {@link ProcessSystem#builder} loads.
 *
 * <p>A direct reference would create a package cycle, and a factory elsewhere would cost every
 * program another import. So a shaded jar must keep {@code META-INF/services}. Internal code casts
 * {@link ProcessSystem} to its only implementation, so applications cannot wrap it.
 */
public final class RuntimeBuilder implements ProcessSystem.Builder {

  private @Nullable NodeId node;
  Ticker ticker = Ticker.SYSTEM;
  @Nullable Timers timers;
  @Nullable Consumer<Report> reporter;
  Tracing tracing = Tracing.NONE;
  Limits limits = Limits.DEFAULT;

  @Override
  public RuntimeBuilder node(NodeId node) {
    this.node = node;
    return this;
  }

  @Override
  public RuntimeBuilder ticker(Ticker ticker) {
    this.ticker = ticker;
    return this;
  }

  @Override
  public RuntimeBuilder timers(Timers timers) {
    this.timers = timers;
    return this;
  }

  @Override
  public RuntimeBuilder reporter(Consumer<Report> reporter) {
    this.reporter = reporter;
    return this;
  }

  @Override
  public RuntimeBuilder tracing(Tracing tracing) {
    this.tracing = tracing;
    return this;
  }

  @Override
  public RuntimeBuilder limits(Limits limits) {
    this.limits = limits;
    return this;
  }

  @Override
  public ProcessSystem build() {
    return new ProcessRuntime(requireNonNull(node), this);
  }
}
