package io.roster.node.log.internal.protocol;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.node.log.internal.LogState;
import io.roster.node.log.internal.message.ByteRecords;
import io.roster.node.log.internal.message.LogImage;
import io.roster.node.log.internal.message.LogMessage.Batch;
import io.roster.node.log.internal.message.LogMessage.Receipt;
import io.roster.node.log.internal.message.LogSnapshot;
import io.roster.node.log.internal.message.LogStep;
import io.roster.node.log.internal.message.SpilledBytes;
import io.roster.node.log.wire.LogCodec;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * A {@link LogState} with the log's time, and with the receipts that make repeated batches
 * harmless.
 */
public final class AppliedLog {
  /** A batch could be applied again after this many other nodes have proposed. */
  static final int RECEIPTS_MAX = 1024;

  private final LogState state;
  private final SequencedMap<NodeId, Receipt> receipts = new LinkedHashMap<>();
  private long nanos;
  private long position;

  /** Loads the snapshot into a new state. */
  public AppliedLog(LogState state, LogSnapshot snapshot) {
    this.state = state;
    if (!snapshot.lineage().isEmpty()) {
      List<ByteString> chunks = ByteRecords.split(snapshot.image());
      LogImage image = LogCodec.IMAGES.decodeLogged(chunks.removeFirst());
      nanos = image.nanos();
      position = image.position();
      image.receipts().forEach(it -> receipts.put(it.proposer(), it));
      state.restore(chunks);
    }
  }

  /** Applies an encoded {@link LogStep}. */
  public void apply(ByteString entry, Consumer<ByteString> changes, Consumer<Receipt> replies) {
    LogStep step = LogCodec.STEPS.decodeLogged(entry);
    Consumer<ByteString> counted = changes.andThen(_ -> position++);
    nanos += step.elapsedNanos();
    state.advance(nanos, counted);
    for (Batch batch : step.batches()) {
      Receipt receipt = receipts.get(batch.proposer());
      if (receipt == null || receipt.number() < batch.number()) {
        var results = new ArrayList<ByteString>(batch.commands().size());
        batch.commands().forEach(it -> results.add(state.apply(batch.proposer(), it, counted)));
        receipt = new Receipt(batch.proposer(), batch.number(), position, results);
        receipts.putLast(batch.proposer(), receipt);
        if (receipts.size() > RECEIPTS_MAX) {
          receipts.pollFirstEntry();
        }
      }
      replies.accept(receipt);
    }
  }

  /** The time from the last entry until the state is due, or {@link Long#MAX_VALUE}. */
  public long untilDueNanos() {
    long due = state.dueNanos();
    return due == Long.MAX_VALUE ? due : Math.max(due, nanos) - nanos;
  }

  public Optional<String> refusal() {
    return state.refusal();
  }

  public long graceNanos() {
    return state.graceNanos();
  }

  long nanos() {
    return nanos;
  }

  public long position() {
    return position;
  }

  /** The present image in parts, each encoded when it is read. */
  public Iterator<ByteString> image() {
    var head =
        LogCodec.IMAGES.encode(new LogImage(nanos, position, List.copyOf(receipts.values())));
    return Iterators.transform(
        Iterators.concat(List.of(head).iterator(), state.frozen()), ByteRecords::withLength);
  }

  public SpilledBytes wholeImage() {
    return SpilledBytes.join(image());
  }
}
