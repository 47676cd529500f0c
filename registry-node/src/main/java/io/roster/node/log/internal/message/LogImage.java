package io.roster.node.log.internal.message;

import io.roster.node.log.internal.message.LogMessage.Receipt;
import java.util.List;

/**
 * The result of applying a log. It is the first of the {@link ByteRecords} in a snapshot, and the
 * chunks of the state are the others.
 *
 * @param nanos the log's time
 * @param position the number of changes so far
 * @param receipts for the last batch of each recent proposer, oldest first
 */
public record LogImage(long nanos, long position, List<Receipt> receipts) {}
