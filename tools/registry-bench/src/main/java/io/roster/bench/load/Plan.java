package io.roster.bench.load;

import java.time.Duration;

/**
 * The sizes of a run.
 *
 * @param ids the number of new ids, which then keep running
 * @param warmUp the longest warm-up of a cluster
 */
public record Plan(int callers, int ids, int idleIds, Duration warmUp, Duration round) {}
