package io.roster.node.fleet.internal.export.wire;

import java.time.Instant;

/**
 * What an export says about itself.
 *
 * @param isFrozen whether the cluster refused all changes while it was read
 * @param workersEstimate the number of workers at its start
 */
public record ExportInfo(String cluster, Instant created, boolean isFrozen, long workersEstimate) {}
