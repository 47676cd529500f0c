package io.roster.core.task;

import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.StartOptions;
import io.roster.core.signal.ExitReason;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task per input with bounded concurrency, starting tasks as results are read. A task is
 * killed on timeout, when the reader exits, or when the stream is closed. Not thread-safe.
 *
 * @see <a href="https://hexdocs.pm/elixir/Task.html#async_stream/3">async_stream</a>
 */
public final class TaskStream<I, T extends @Nullable Object>
    implements Iterator<TaskStream.Item<I, T>>, AutoCloseable {

  private final ProcessSystem system;
  private final Iterator<? extends I> inputs;
  private final Function<? super I, ? extends T> work;
  private final StreamOptions options;
  private final Starter starter;

  /** Tasks whose results have not been read, oldest first. */
  private final LinkedHashMap<StreamedTask<I>, Pid> running = new LinkedHashMap<>();

  /** Tasks of an unordered stream in completion order, including cancelled ones. */
  private final LinkedBlockingQueue<StreamedTask<I>> ended = new LinkedBlockingQueue<>();

  /**
   * Whether tasks are linked, decided at the first read. A reader that traps exits gets no links,
   * which would only duplicate the results.
   */
  private @Nullable Boolean isLinked;

  @FunctionalInterface
  interface Starter {
    Pid start(Request request, ProcessBody body, boolean linked);
  }

  public record Item<I, T extends @Nullable Object>(I input, TaskResult<T> result) {}

  TaskStream(
      ProcessSystem system,
      Iterator<? extends I> inputs,
      Function<? super I, ? extends T> work,
      StreamOptions options,
      Starter starter) {
    this.system = system;
    this.inputs = inputs;
    this.work = work;
    this.options = options;
    this.starter = starter;
  }

  @Override
  public boolean hasNext() {
    return !running.isEmpty() || inputs.hasNext();
  }

  @Override
  public Item<I, T> next() {
    if (!hasNext()) {
      throw new NoSuchElementException("expected more inputs, got none");
    }
    try {
      fill();
    } catch (RuntimeException thrown) {
      close();
      throw thrown;
    }
    return take();
  }

  /** Reads all remaining results. */
  public List<Item<I, T>> toList() {
    var items = new ArrayList<Item<I, T>>();
    forEachRemaining(items::add);
    return items;
  }

  private void fill() {
    if (isLinked == null) {
      isLinked = options.linked() && system.current().filter(ProcessContext::trapsExits).isEmpty();
    }
    while (running.size() < options.concurrencyMax() && inputs.hasNext()) {
      I input = inputs.next();
      var task = new StreamedTask<I>(system, input, options.timeout());
      task.whenEnded(options.ordered() ? finished -> {} : ended::add);
      running.put(task, start(task));
    }
  }

  private Pid start(StreamedTask<I> task) {
    try {
      var body = new TaskProcess(task.request(), context -> run(task), work);
      return starter.start(task.request(), body, Boolean.TRUE.equals(isLinked));
    } catch (RuntimeException thrown) {
      // After an interrupt the task may still start.
      task.request().cancel();
      throw thrown;
    }
  }

  private T run(StreamedTask<I> task) {
    task.begin();
    return work.apply(task.input());
  }

  private Item<I, T> take() {
    StreamedTask<I> task = options.ordered() ? running.sequencedKeySet().getFirst() : takeEnded();
    // The task has its own timeout.
    Request.Outcome outcome = task.request().await(StartOptions.UNLIMITED);
    unlink(outcome, running.remove(task));
    return new Item<>(task.input(), Task.resultOf(outcome));
  }

  private StreamedTask<I> takeEnded() {
    try {
      StreamedTask<I> task = ended.take();
      while (!running.containsKey(task)) {
        task = ended.take();
      }
      return task;
    } catch (InterruptedException e) {
      throw system.interrupted("waiting for a task");
    }
  }

  @Override
  public void close() {
    running.forEach(
        (task, process) -> {
          task.request().cancel();
          task.request().outcome().ifPresent(outcome -> unlink(outcome, process));
        });
    running.clear();
  }

  /** A failed task keeps its link, which stops the reader. */
  private void unlink(Request.Outcome outcome, @Nullable Pid process) {
    boolean hasFailed =
        outcome instanceof Request.Outcome.ServerEnded(var server, ExitReason reason)
            && !(reason instanceof ExitReason.Normal);
    if (process != null && Boolean.TRUE.equals(isLinked) && !hasFailed) {
      system.current().ifPresent(self -> self.unlink(process));
    }
  }
}
