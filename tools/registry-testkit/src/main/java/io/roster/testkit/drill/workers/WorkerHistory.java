package io.roster.testkit.drill.workers;

import io.roster.testkit.journal.ReadResult;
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
 * @param processes the final number of processes of each journal that must run or does
 * @param problems failures that the drill detected while it ran
 * @param hasDatabase whether each worker must have one history, also in a split
 */
public record WorkerHistory(
    int faults,
    List<Step> steps,
    List<WriteResult> writes,
    List<WriterEntries> held,
    Map<String, Integer> processes,
    Kept kept,
    List<String> problems,
    List<ReadResult> reads,
    Attempts attempts,
    int passivations,
    boolean hasDatabase,
    boolean hasVoters) {

  /** The client that reaches only the smaller side of a split. */
  static final String SMALLER_SIDE_CLIENT = "client2";

  /** The attempts to write that failed as certainly not run, and those in the final states. */
  public record Attempts(List<WriterEntries> refused, List<WriterEntries> handled) {}

  /** The number and contents of the states that could not be merged after a split. */
  public record Kept(int conflicts, List<WriterEntries> held) {}
}
