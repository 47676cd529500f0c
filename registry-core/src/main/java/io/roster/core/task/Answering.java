package io.roster.core.task;

import io.roster.core.internal.process.Labelled;
import io.roster.core.internal.process.Request;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * What the process of a task runs.
 *
 * @param request what its value answers
 * @param work computes the value
 * @param origin the user's own code, which {@code work} may wrap
 */
record Answering(Request request, TaskBody<? extends @Nullable Object> work, Object origin)
    implements ProcessBody, Labelled {

  static Answering of(Request request, TaskBody<? extends @Nullable Object> work) {
    return new Answering(request, work, work);
  }

  static Answering of(Request request, Callable<? extends @Nullable Object> work) {
    return new Answering(request, _ -> work.call(), work);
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
