package io.roster.net.codec.internal.layout;

import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.type.AliasTable;
import io.roster.net.internal.codec.PartlyKnown;
import io.roster.net.internal.codec.Snapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An encoded state that has more components than its type. They pass from each snapshot to the next
 * as bytes, because a handler builds new records that know nothing of them. Thread-safe.
 */
public final class WiderState implements PartlyKnown {

  private static final String REMEDY =
      "; run the code that has stored it or, if the component was removed, drop its values with"
          + " withVersion and withMigration";

  /** What all snapshots since the load have in common. */
  private record Source(AliasTable table, MessageBody body, ByteString layout, boolean isGuarded) {

    UnknownSearch.Result search(ByteString state) throws CodecException, IOException {
      return UnknownSearch.of(table, body, state);
    }
  }

  private final Source source;
  private final UnknownFields unknown;
  private final @Nullable Snapshot known;
  private final ByteString bytes;

  private WiderState(
      Source source, UnknownFields unknown, @Nullable Snapshot known, ByteString bytes) {
    this.source = source;
    this.unknown = unknown;
    this.known = known;
    this.bytes = bytes;
  }

  /** See {@code LocalCodec.findUnknown}. */
  public static Optional<PartlyKnown> of(
      AliasTable table, LayoutCheck type, ByteString state, ByteString layout)
      throws CodecException {
    if (layout.isEmpty() || type.coversAllOf(layout)) {
      return Optional.empty();
    }
    try {
      StateLayout stored = LayoutFormat.read(layout);
      UnknownSearch.Result found = UnknownSearch.of(table, type.body(), state);
      if (stored.isGuarded() && found.inElement().isPresent()) {
        throw new CodecException(
            Kind.MALFORMED,
            found.inElement().get()
                + ", which an element of a collection has, and this code would lose it"
                + REMEDY);
      }
      if (found.fields().isEmpty()) {
        return Optional.empty();
      }
      StateLayout both = LayoutUnion.of(stored, type.layout());
      ByteString described = LayoutFormat.write(stored.isGuarded() ? both.guarded() : both);
      var source = new Source(table, type.body(), described, stored.isGuarded());
      return Optional.of(new WiderState(source, found.fields(), null, state));
    } catch (IOException e) {
      throw new CodecException(Kind.MALFORMED, "the state is damaged: " + e.getMessage(), e);
    }
  }

  /** The snapshot of the known components; null if this one is from a store. */
  public @Nullable Snapshot known() {
    return known;
  }

  /**
   * The unknown bytes may have ids of shared objects, which must not be given out again. This is
   * far from the ids of code that knows all components, and of other code that has kept other
   * bytes.
   */
  public int firstSharedId() {
    return (1 << 29) | (unknown.values().hashCode() >>> 4);
  }

  /** The snapshot that follows this one, given that of its known components. */
  @SuppressWarnings("ReferenceEquality") // an unchanged state has the same snapshot
  public WiderState next(Snapshot nowKnown) throws CodecException {
    if (nowKnown == known) {
      return this;
    }
    try {
      var homeless = new ArrayList<UnknownFields>();
      ByteString whole = unknown.addTo(nowKnown.bytes(), homeless);
      return new WiderState(
          source, homeless.isEmpty() ? unknown : without(homeless, whole), nowKnown, whole);
    } catch (IOException e) {
      throw new IllegalStateException("invariant: an encoded state can be parsed", e);
    }
  }

  /**
   * Unknown values end with their record. But if the state has as many records of that class as
   * before, the handler may have moved the record, and expects it to stay whole.
   */
  private UnknownFields without(List<UnknownFields> homeless, ByteString whole)
      throws CodecException, IOException {
    UnknownSearch.Result before = source.search(bytes);
    UnknownSearch.Result after = source.search(whole);
    for (UnknownFields fields : homeless) {
      for (UnknownFields.Value lost : fields.values()) {
        String owner = lost.owner();
        int left = after.records().count(owner);
        if (source.isGuarded() && left > 0 && left >= before.records().count(owner)) {
          throw new CodecException(
              Kind.NOT_ENCODABLE,
              owner
                  + " was stored with a component that this code does not know, and would lose by"
                  + " moving the record"
                  + REMEDY);
        }
      }
    }
    return after.fields();
  }

  @Override
  public boolean addsNothingTo(Snapshot other) {
    UnknownFields theirs = other instanceof WiderState wider ? wider.unknown : UnknownFields.NONE;
    return theirs.values().containsAll(unknown.values());
  }

  @Override
  public ByteString layout() {
    return source.layout();
  }

  @Override
  public ByteString bytes() {
    return bytes;
  }

  @Override
  public int size() {
    return bytes.size();
  }
}
