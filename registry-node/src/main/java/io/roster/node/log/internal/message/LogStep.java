package io.roster.node.log.internal.message;

import io.roster.node.log.internal.message.LogMessage.Batch;
import java.util.List;

/** An ordinary entry, with the time since the same leader's previous one. */
public record LogStep(long elapsedNanos, List<Batch> batches) {}
