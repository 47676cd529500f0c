package io.roster.testkit.drill.workers;

import io.roster.testkit.journal.WriteResult;
import io.roster.testkit.journal.WriterEntries;
import java.util.List;
import java.util.Map;

/**
 * The observations of a drill.
 *
 * @param steps in order, starting before the first write
 * @param writes in order for each writer and journal
 * @param held the final contents of the journals
 * @param processes the final number of processes of each journal
 * @param problems failures that the drill detected while it ran
 */
public record WorkerHistory(
    int faults,
    List<Step> steps,
    List<WriteResult> writes,
    List<WriterEntries> held,
    Map<String, Integer> processes,
    Kept kept,
    List<String> problems) {

  /** The number and contents of the states that could not be merged after a split. */
  public record Kept(int conflicts, List<WriterEntries> held) {}
}
