package io.roster.core.task;

/** Thrown by {@link TaskResult#orElseThrow}. */
public final class TaskException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final transient TaskResult<?> result;

  TaskException(TaskResult<?> result) {
    super("no value: " + result);
    this.result = result;
  }

  public TaskResult<?> result() {
    return result;
  }
}
