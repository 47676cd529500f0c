package io.roster.core.task;

import io.roster.core.internal.hook.Labelled;
import io.roster.core.internal.process.Request;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The body of a task's process. {@code origin} is the user's code, which provides the label. */
record TaskProcess(Request request, TaskBody<? extends @Nullable Object> work, Object origin)
    implements ProcessBody, Labelled {

  static TaskProcess of(Request request, TaskBody<? extends @Nullable Object> work) {
    return new TaskProcess(request, work, work);
  }

  static TaskProcess of(Request request, Callable<? extends @Nullable Object> work) {
    return new TaskProcess(request, context -> work.call(), work);
  }

  @Override
  public void run(ProcessContext self) throws Exception {
    request.reply(work.run(self));
  }

  @Override
  public String label() {
    return Labelled.of(origin);
  }
}
