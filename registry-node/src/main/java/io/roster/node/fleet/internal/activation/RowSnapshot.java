package io.roster.node.fleet.internal.activation;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.net.internal.codec.Snapshot;
import io.roster.node.fleet.internal.codec.StateSnapshot;
import io.roster.node.fleet.internal.mail.Labels;
import io.roster.node.fleet.internal.mail.Mail;
import io.roster.node.fleet.internal.mail.MailPatch;
import io.roster.node.fleet.internal.mail.StoredWork;
import io.roster.node.fleet.internal.store.PatchBuilder;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.StateChange;
import io.roster.worker.WorkerType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A worker's row as it was at one moment. It is encoded when it is written. Thread-safe. */
final class RowSnapshot implements Snapshot {

  /** With less mail, a row is written whole. */
  private static final int MUCH_MAIL_BYTES = 2 << 10;

  private final WorkerType<?, ?, ?> type;
  private final ByteString layout;
  final List<String> labels;
  final ByteString view;
  final Mail mail;

  /** Null if the worker is deleted. */
  final @Nullable StateSnapshot state;

  private volatile @Nullable ByteString bytes;

  /** Whether its bytes are from the store. Another version may have encoded them differently. */
  private volatile boolean isLoaded;

  /** {@code layout} is that of the type on this node. */
  RowSnapshot(
      WorkerType<?, ?, ?> type,
      ByteString layout,
      @Nullable StateSnapshot state,
      List<String> labels,
      ByteString view,
      Mail mail) {
    this.view = view;
    this.type = type;
    this.layout = layout;
    this.state = state;
    this.labels = labels;
    this.mail = mail;
  }

  private static List<String> withDead(List<String> labels, Mail mail) {
    return mail.dead().isEmpty()
        ? labels
        : Stream.concat(Stream.of(Labels.DEAD), labels.stream()).toList();
  }

  /** The same row, which the store has as {@code stored}. */
  RowSnapshot storedAs(ByteString stored) {
    bytes = stored;
    isLoaded = true;
    return this;
  }

  @Override
  public ByteString bytes() {
    ByteString known = bytes;
    if (known == null) {
      known = parts(mail.encode()).encode();
      bytes = known;
    }
    return known;
  }

  private RowBytes parts(ByteString encodedMail) {
    if (state == null) {
      return new RowBytes(
          mail.dueMillis(true),
          withDead(List.of(), mail),
          1,
          ByteString.EMPTY,
          encodedMail,
          Optional.empty());
    }
    return new RowBytes(
        mail.dueMillis(false),
        withDead(labels, mail),
        state.version(type),
        state.layout(layout),
        encodedMail,
        Optional.of(state.bytes()),
        view);
  }

  StoredWork work() {
    return StoredWork.of(mail, size());
  }

  boolean hasMuchMail() {
    return mail.bytes() >= MUCH_MAIL_BYTES;
  }

  /**
   * How it differs from the stored row, if both have much mail. Its bytes then share all else with
   * that row, so the unchanged mail is neither encoded nor copied.
   */
  @SuppressWarnings("ReferenceEquality") // an unchanged state is the same instance
  Optional<StateChange> patchFrom(RowSnapshot stored) {
    if (isLoaded || !hasMuchMail() || !stored.hasMuchMail()) {
      return Optional.empty();
    }
    ByteString before = stored.bytes();
    int stateStart = RowBytes.startOfState(before);
    int mailStart = stateStart - MailPatch.size(stored.mail);
    if (stored.isLoaded && !MailPatch.isEndOf(before.substring(0, stateStart), stored.mail)) {
      return Optional.empty();
    }
    RowBytes own = parts(ByteString.EMPTY);
    var builder = new PatchBuilder();
    builder.change(before.substring(0, mailStart), own.encodeHeader(MailPatch.size(mail)));
    MailPatch.diff(stored.mail, mail, builder);
    if (state != stored.state) {
      builder.change(before.substring(stateStart), own.state().orElse(ByteString.EMPTY));
    }
    StateChange patch = builder.build();
    bytes = patch.equals(StateChange.NONE) ? before : patch.spliceInto(before);
    return Optional.of(patch);
  }

  /** Lets go of the earlier rows whose bytes it shares. */
  void compact() {
    bytes = UnsafeByteOperations.unsafeWrap(bytes().toByteArray());
  }

  /** An estimate. */
  @Override
  public int size() {
    return Math.clamp(
        (state == null ? 0 : state.size()) + view.size() + mail.bytes(), 0, Integer.MAX_VALUE);
  }
}
