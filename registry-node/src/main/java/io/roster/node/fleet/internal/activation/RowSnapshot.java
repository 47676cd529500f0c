package io.roster.node.fleet.internal.activation;

import com.google.protobuf.ByteString;
import io.roster.net.internal.codec.Snapshot;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.mail.Labels;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A worker's row as it was at one moment. It is encoded when it is written. Thread-safe. */
final class RowSnapshot implements Snapshot {

  private final WorkerType<?, ?, ?> type;
  private final ByteString layout;
  final List<String> labels;
  final Mail mail;

  /** Null if the worker is deleted. */
  final @Nullable StateSnapshot state;

  private volatile @Nullable ByteString bytes;

  /** {@code layout} is that of the type on this node. */
  RowSnapshot(
      WorkerType<?, ?, ?> type,
      ByteString layout,
      @Nullable StateSnapshot state,
      List<String> labels,
      Mail mail) {
    this.type = type;
    this.layout = layout;
    this.state = state;
    this.labels = labels;
    this.mail = mail;
  }

  /** The row of a deleted worker. */
  static ByteString remainsOf(Mail mail) {
    ByteString none = ByteString.EMPTY;
    return new RowBytes(
            mail.dueMillis(true),
            withDead(List.of(), mail),
            1,
            none,
            mail.encode(),
            Optional.empty())
        .encode();
  }

  private static List<String> withDead(List<String> labels, Mail mail) {
    return mail.dead().isEmpty()
        ? labels
        : Stream.concat(Stream.of(Labels.DEAD), labels.stream()).toList();
  }

  /** The same row, which the store has as {@code stored}. */
  RowSnapshot storedAs(ByteString stored) {
    bytes = stored;
    return this;
  }

  @Override
  public ByteString bytes() {
    ByteString known = bytes;
    if (known == null) {
      known = state == null ? remainsOf(mail) : encode(state);
      bytes = known;
    }
    return known;
  }

  private ByteString encode(StateSnapshot living) {
    return new RowBytes(
            mail.dueMillis(false),
            withDead(labels, mail),
            living.version(type),
            living.encoded instanceof StateSnapshot.Loaded loaded ? loaded.layout() : layout,
            mail.encode(),
            Optional.of(living.bytes()))
        .encode();
  }

  /** An estimate. */
  @Override
  public int size() {
    return Math.clamp((state == null ? 0 : state.size()) + mail.bytes(), 0, Integer.MAX_VALUE);
  }
}
