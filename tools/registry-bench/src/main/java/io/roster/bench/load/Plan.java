package io.roster.bench.load;

import java.time.Duration;

/**
 * The sizes of a run.
 *
 * @param ids the number of new ids, which then keep running
 * @param warmUp the longest warm-up of a cluster
 * @param rounds of a measurement that takes seconds; shorter ones have more
 */
public record Plan(
    int callers, int ids, int idleIds, Duration warmUp, Duration round, int rounds) {}
