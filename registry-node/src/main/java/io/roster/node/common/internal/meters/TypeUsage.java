package io.roster.node.common.internal.meters;

/**
 * What happened to the workers of one type in some period.
 *
 * @param messages calls and other messages that they handled
 * @param failures of handlers, processes and starts
 * @param calls the durations for the callers, including those of the {@code failedCalls}
 * @param handled the durations of calls at the workers
 * @param states the sizes of the rows that were written or read
 */
public record TypeUsage(
    long messages,
    long failures,
    long failedCalls,
    Distribution calls,
    Distribution handled,
    Distribution states) {

  public static final TypeUsage NONE =
      new TypeUsage(0, 0, 0, Distribution.EMPTY, Distribution.EMPTY, Distribution.EMPTY);

  public TypeUsage plus(TypeUsage other) {
    return new TypeUsage(
        messages + other.messages,
        failures + other.failures,
        failedCalls + other.failedCalls,
        calls.plus(other.calls),
        handled.plus(other.handled),
        states.plus(other.states));
  }
}
