package io.roster.node.log.internal.message;

import com.google.protobuf.ByteString;
import io.roster.node.log.internal.message.LogMessage.Receipt;
import java.util.List;

/**
 * The result of applying a log.
 *
 * @param nanos the log's time
 * @param position the number of changes so far
 * @param receipts for the last batch of each recent proposer, oldest first
 * @param chunks the snapshot of the state
 */
public record LogImage(
    long nanos, long position, List<Receipt> receipts, List<ByteString> chunks) {}
