package io.roster.core.task;

import io.roster.core.process.ProcessContext;
import org.jspecify.annotations.Nullable;

/** The code of a task. An exception crashes the task and, through the link, its owner. */
@FunctionalInterface
public interface TaskBody<T extends @Nullable Object> {

  T run(ProcessContext self) throws Exception;
}
