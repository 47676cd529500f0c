package io.roster.node.leases.internal.transfer;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.BooleanSupplier;

/** Limits how much work of one kind is under way. Those who have more take turns. */
public final class WorkWindow {
  private final SequencedSet<BooleanSupplier> waiting = new LinkedHashSet<>();
  private final int size;
  private int room;

  public WorkWindow(int size) {
    this.size = size;
    room = size;
  }

  public boolean hasRoom() {
    return 2 * room >= size;
  }

  /** Runs {@code step} when there is room, until it returns false. Each waits only once. */
  public void request(BooleanSupplier step) {
    waiting.add(step);
    proceed();
  }

  /** Counts work that starts, even without room. */
  public void take(int weight) {
    room -= weight;
  }

  public void giveBack(int weight) {
    room += weight;
    proceed();
  }

  /** Waits for half of the window, so that the steps share frames. */
  private void proceed() {
    if (!hasRoom()) {
      return;
    }
    while (room > 0 && !waiting.isEmpty()) {
      BooleanSupplier step = waiting.removeFirst();
      if (step.getAsBoolean()) {
        waiting.add(step);
      }
    }
  }
}
