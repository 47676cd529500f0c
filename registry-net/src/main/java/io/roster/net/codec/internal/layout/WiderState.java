package io.roster.net.codec.internal.layout;

import static java.util.Objects.requireNonNullElse;

import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.layout.RecordSearch.Place;
import io.roster.net.codec.internal.type.AliasTable;
import io.roster.net.internal.codec.PartlyKnown;
import io.roster.net.internal.codec.Snapshot;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An encoded state that has more components than its type. They pass from each snapshot to the next
 * as bytes, because a handler builds new records that know nothing of them. Thread-safe.
 */
public final class WiderState implements PartlyKnown {

  private static final String REMEDY =
      "; run the code that has stored it or, if the component was removed, drop its values with"
          + " withVersion and withMigration";

  /**
   * What all snapshots since the load have in common.
   *
   * @param owners the classes that have unknown values
   * @param isOfRelease7 whether those may be of removed components, which must fail nothing
   * @param allowsMoves whether a value means the same in each place of its class
   */
  private record Source(
      AliasTable table,
      MessageBody body,
      ByteString layout,
      Set<String> owners,
      boolean isOfRelease7,
      boolean allowsMoves) {

    RecordSearch.Result recordsOf(Object state, boolean isCopy) throws CodecException {
      return RecordSearch.of(table, owners, body, state, isCopy);
    }

    Stream<Place> recordsIn(Object message) {
      if (table.find(message.getClass()) == null) {
        return Stream.empty();
      }
      try {
        var found = RecordSearch.of(table, owners, table.dynamic(), message, false);
        return Stream.concat(found.fixed().stream(), found.elements().stream());
      } catch (CodecException | RuntimeException | StackOverflowError e) {
        return Stream.empty(); // a message within a node need not be encodable
      }
    }
  }

  private final Source source;
  private final UnknownFields unknown;
  private final RecordSearch.@Nullable Result records;
  private final @Nullable Snapshot known;
  private final ByteString bytes;

  private WiderState(
      Source source,
      UnknownFields unknown,
      RecordSearch.@Nullable Result records,
      @Nullable Snapshot known,
      ByteString bytes) {
    this.source = source;
    this.unknown = unknown;
    this.records = records;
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
      LayoutUnion.Result both = LayoutUnion.of(stored, type.layout());
      // Code that lacks a new component must not drop it.
      boolean isGuarded = stored.isGuarded() || both.hasNewComponents();
      var owners = new HashSet<String>();
      found.fields().addOwnersBeyond(UnknownFields.NONE, owners);
      var source =
          new Source(
              table,
              type.body(),
              LayoutFormat.write(isGuarded ? both.layout().guarded() : both.layout()),
              Set.copyOf(owners),
              !stored.isGuarded() && !stored.isFlat(),
              !both.splitsAClass());
      return Optional.of(new WiderState(source, found.fields(), null, null, state));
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

  @Override
  public PartlyKnown decodedAs(Object state, boolean isCopy) {
    try {
      return new WiderState(source, unknown, source.recordsOf(state, isCopy), known, bytes);
    } catch (CodecException e) {
      return this; // the next snapshot reports it
    }
  }

  /**
   * The snapshot that follows this one.
   *
   * @param nowKnown the known components of {@code state}
   * @param isCopy whether {@code state} is a stored form
   */
  @SuppressWarnings("ReferenceEquality") // an unchanged state has the same snapshot
  public WiderState next(Snapshot nowKnown, Object state, boolean isCopy, List<Object> messages)
      throws CodecException {
    if (nowKnown == known) {
      return this;
    }
    RecordSearch.Result after = source.recordsOf(state, isCopy);
    RecordHeirs.Result moved =
        RecordHeirs.of(
            requireNonNullElse(records, after),
            unknown,
            after,
            messages.stream().flatMap(source::recordsIn).toList());
    if (!source.allowsMoves()) {
      moved.fields().addOwnersBeyond(unknown, moved.doubts());
    }
    if (!moved.doubts().isEmpty() && !source.isOfRelease7()) {
      throw new CodecException(
          Kind.NOT_ENCODABLE,
          moved.doubts().first()
              + " was stored with a component that this code does not know, and could lose it or"
              + " give it to another record by replacing or moving the record"
              + REMEDY);
    }
    UnknownFields fields = moved.fields().without(moved.doubts());
    try {
      return new WiderState(source, fields, after, nowKnown, fields.addTo(nowKnown.bytes()));
    } catch (IOException e) {
      throw new IllegalStateException("invariant: an encoded state can be parsed", e);
    }
  }

  @Override
  public boolean addsNothingTo(Snapshot other) {
    var added = new HashSet<String>();
    unknown.addOwnersBeyond(
        other instanceof WiderState it ? it.unknown : UnknownFields.NONE, added);
    return added.isEmpty() || source.isOfRelease7();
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
