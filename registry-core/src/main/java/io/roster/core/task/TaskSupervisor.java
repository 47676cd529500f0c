package io.roster.core.task;

import io.roster.core.process.PendingStart;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.process.Startable;
import io.roster.core.supervisor.DynamicSupervisor;

/**
 * Supervises tasks, which exit with it. This immutable specification can be started many times.
 *
 * @see <a href="https://hexdocs.pm/elixir/Task.Supervisor.html">Task.Supervisor</a>
 */
public final class TaskSupervisor implements Startable<TaskSupervisorRef> {

  private final int tasksMax;

  private TaskSupervisor(int tasksMax) {
    this.tasksMax = tasksMax;
  }

  public static TaskSupervisor create() {
    return new TaskSupervisor(Integer.MAX_VALUE);
  }

  /** Limits the number of concurrent tasks. */
  public TaskSupervisor withTasksMax(int tasksMax) {
    return new TaskSupervisor(tasksMax);
  }

  @Override
  public PendingStart<TaskSupervisorRef> begin(ProcessSystem system, StartOptions options) {
    return DynamicSupervisor.create()
        .withChildrenMax(tasksMax)
        .begin(system, options)
        .map(supervisor -> new TaskSupervisorRef(system, supervisor));
  }

  @Override
  public boolean isSupervisor() {
    return true;
  }
}
