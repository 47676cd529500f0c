package io.roster.core.supervisor;

import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.Startable;
import java.util.List;

/**
 * Supervises independent children that are added at runtime. A slow start or stop does not delay
 * other children. This immutable specification can be started many times.
 *
 * @see <a href="https://hexdocs.pm/elixir/DynamicSupervisor.html">DynamicSupervisor</a>
 */
public final class DynamicSupervisor implements Startable<DynamicSupervisorRef> {

  private final SupervisorConfig config;

  private DynamicSupervisor(RestartLimit limit, int childrenMax) {
    config =
        new SupervisorConfig(
            RestartStrategy.ONE_FOR_ONE, limit, AutoShutdown.NEVER, true, childrenMax);
  }

  public static DynamicSupervisor create() {
    return new DynamicSupervisor(RestartLimit.DEFAULT, Integer.MAX_VALUE);
  }

  public DynamicSupervisor withLimit(RestartLimit limit) {
    return new DynamicSupervisor(limit, config.childrenMax());
  }

  /** Limits the number of children, including those that are restarting. */
  public DynamicSupervisor withChildrenMax(int childrenMax) {
    return new DynamicSupervisor(config.limit(), childrenMax);
  }

  @Override
  public PendingStart<DynamicSupervisorRef> begin(ProcessSystem system, StartOptions options) {
    return new SupervisorServer(config, List.of(), system)
        .begin(system, options)
        .map(DynamicSupervisorRef::new);
  }

  @Override
  public boolean isSupervisor() {
    return true;
  }
}
