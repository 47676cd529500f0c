package io.roster.node.internal.metrics;

import io.roster.node.fleet.WorkerView;
import java.util.List;

/**
 * The workers that the status page draws.
 *
 * @param stride each running worker of the sample stands for so many
 */
public record WorkerSample(List<WorkerView> workers, int stride) {}
