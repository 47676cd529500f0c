package io.roster.node.names.internal.engine;

import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.Executor;

/**
 * Runs the work for names that have ended together in steps, so that requests pass between them.
 * Confined to the names thread.
 */
public final class PacedTasks {
  /** A task that waits keeps about 256 bytes, so these take a sixteenth of the heap. */
  public static final long WAITING_MAX = Runtime.getRuntime().maxMemory() / 16 / 256;

  private final Executor thread;
  private final int namesPerStep;
  private final long waitingMax;

  /** By name. A batch has a key of its own. */
  private final SequencedMap<Object, Task> waiting = new LinkedHashMap<>();

  /** The names since the last step. The next step is due unless it is zero. */
  private int done;

  private record Task(int names, Runnable work) {}

  /** While {@code waitingMax} tasks wait, those for further names run at once. */
  public PacedTasks(Executor thread, int namesPerStep, long waitingMax) {
    this.thread = thread;
    this.namesPerStep = namesPerStep;
    this.waitingMax = waitingMax;
  }

  /** Runs {@code work} now or in a later step, and after the earlier work for the name. */
  public void add(ProcessName name, Runnable work) {
    hurry(name);
    var task = new Task(1, work);
    if (done < namesPerStep || waiting.size() >= waitingMax) {
      run(task);
    } else if (Claim.isLock(name)) {
      waiting.putFirst(name, task); // its waiters ask for nothing until they see the release
    } else {
      waiting.putLast(name, task);
    }
  }

  /** Runs {@code work} for so many names after all earlier work. The caller limits the batches. */
  public void addBatch(int names, Runnable work) {
    var task = new Task(names, work);
    if (waiting.isEmpty() && hasRoomFor(task)) {
      run(task);
    } else {
      waiting.putLast(new Object(), task);
    }
  }

  /** Runs the work that waits for the name. Call it before any later news of that name. */
  public void hurry(ProcessName name) {
    Task task = waiting.isEmpty() ? null : waiting.remove(name);
    if (task != null) {
      task.work.run();
    }
  }

  public void hurryAll() {
    while (!waiting.isEmpty()) {
      waiting.pollFirstEntry().getValue().work.run();
    }
  }

  private boolean hasRoomFor(Task task) {
    return done == 0 || done + task.names <= namesPerStep;
  }

  private void run(Task task) {
    if (done == 0 && task.names > 0) {
      thread.execute(this::step);
    }
    done += task.names;
    task.work.run();
  }

  private void step() {
    done = 0;
    while (!waiting.isEmpty() && hasRoomFor(waiting.firstEntry().getValue())) {
      run(waiting.pollFirstEntry().getValue());
    }
  }
}
