package io.roster.net.codec.internal.layout;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import io.roster.net.codec.internal.collection.Inspection;
import io.roster.net.codec.internal.layout.RecordSearch.Place;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Currency;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which record of a changed state gets which unknown values.
 *
 * <p>An instance of the former state keeps its own, wherever it stands now. One from the message
 * has none. Any other is new, and is the <i>heir</i> of the record that has vanished from its
 * place. A new record that may as well stem from another one puts its class in doubt. So does one
 * from the message that makes a value vanish, because its sender may have read and changed the
 * former record.
 */
@SuppressWarnings({"ReferenceEquality", "IdentityHashMapUsage"}) // equal records are not the same
final class RecordHeirs {

  /**
   * @param fields by their new places
   * @param doubts the classes whose values may be at a wrong record, or at none
   */
  record Result(UnknownFields fields, SortedSet<String> doubts) {}

  /** A place of the former state. */
  private record Former(Place place, UnknownFields fields) {

    @Nullable Former nested(String variant, int number) {
      Place inner = variant.equals(place.variant) ? place.nested.get(number) : null;
      return inner == null ? null : new Former(inner, fields.nested(variant, number));
    }
  }

  private static final List<Object> EMPTY =
      List.of(
          "",
          Optional.empty(),
          OptionalInt.empty(),
          OptionalLong.empty(),
          OptionalDouble.empty(),
          Duration.ZERO,
          Instant.EPOCH);

  private final Map<Object, List<Former>> formers = new IdentityHashMap<>();

  /** Instances that are not new, and have no unknown values unless they are among the formers. */
  private final Set<Object> foreign = Sets.newIdentityHashSet();

  private final Set<Object> received = Sets.newIdentityHashSet();
  private final Set<Object> placed = Sets.newIdentityHashSet();
  private final Set<Object> elements = Sets.newIdentityHashSet();

  /** The new records, each with the one whose heir it is. */
  private final Map<Place, @Nullable Former> fresh = new LinkedHashMap<>();

  private final SortedSet<String> doubts = new TreeSet<>();

  private RecordHeirs() {}

  /** {@code received} are the records of the message that has caused the change. */
  static Result of(
      RecordSearch.Result before,
      UnknownFields unknown,
      RecordSearch.Result after,
      List<Place> received) {
    var it = new RecordHeirs();
    var root = new Former(before.root(), unknown);
    it.index(root);
    received.forEach(place -> it.received.add(place.value));
    it.foreign.addAll(it.received);
    before.elements().forEach(place -> it.foreign.add(place.value));
    after.fixed().forEach(place -> it.placed.add(place.value));
    it.addElements(before.elements(), after.elements());

    UnknownFields fields = it.follow(after.root(), root);
    it.formers.values().forEach(all -> all.forEach(it::checkRemains));
    return new Result(fields, it.doubts);
  }

  private void index(Former former) {
    Place place = former.place();
    if (!place.owner.isEmpty()) {
      formers.computeIfAbsent(place.value, absent -> new ArrayList<>()).add(former);
    }
    for (int number : place.nested.keySet()) {
      index(Objects.requireNonNull(former.nested(place.variant, number)));
    }
  }

  private void addElements(List<Place> before, List<Place> after) {
    var copies = new HashSet<Object>();
    before.stream().filter(place -> place.isCopy).forEach(place -> copies.add(place.value));
    for (Place place : after) {
      elements.add(place.value);
      if (!formers.containsKey(place.value)
          && !foreign.contains(place.value)
          && !(place.isCopy && copies.contains(place.value))) {
        fresh.put(place, null);
      }
    }
  }

  private UnknownFields follow(Place now, @Nullable Former inPlace) {
    Former source = now.owner.isEmpty() ? inPlace : sourceOf(now, inPlace);
    Former parent = source == null ? inPlace : source;
    var nested = new HashMap<Integer, UnknownFields>();
    now.nested.forEach(
        (number, inner) -> {
          var found = follow(inner, parent == null ? null : parent.nested(now.variant, number));
          if (!found.isEmpty()) {
            nested.put(number, found);
          }
        });
    UnknownFields own = source == null ? UnknownFields.NONE : source.fields();
    if (own.hasValue() && !now.owner.isEmpty() && elements.contains(now.value)) {
      doubts.add(now.owner);
    }
    return new UnknownFields(own.owner(), own.own(), own.hasValue(), now.variant, nested);
  }

  /** The record whose unknown values {@code now} gets. */
  private @Nullable Former sourceOf(Place now, @Nullable Former inPlace) {
    if (inPlace != null && inPlace.place().value == now.value) {
      return inPlace;
    }
    List<Former> same = formers.get(now.value);
    if (same != null) {
      if (same.stream().map(RecordHeirs::valuesOf).distinct().count() > 1) {
        doubts.add(now.owner);
      }
      return same.getFirst();
    }
    boolean isHeir = inPlace != null && !hasRemained(inPlace);
    if (foreign.contains(now.value)) {
      if (isHeir && received.contains(now.value) && !valuesOf(inPlace).isEmpty()) {
        doubts.add(now.owner);
      }
      return null;
    }
    if (!isHeir && !valuesOf(inPlace).isEmpty()) {
      doubts.add(now.owner); // it may be an update of the record that has moved away
    }
    Former source = isHeir ? inPlace : null;
    fresh.put(now, source);
    return source;
  }

  private boolean hasRemained(Former former) {
    return placed.contains(former.place().value) || elements.contains(former.place().value);
  }

  /** Looks for what else may have become of a record that has left all fixed places. */
  private void checkRemains(Former former) {
    Place was = former.place();
    if (!former.fields().hasValue() || placed.contains(was.value)) {
      return;
    }
    Place heir = null;
    for (var entry : fresh.entrySet()) {
      if (entry.getValue() != null && entry.getValue().place() == was) {
        heir = entry.getKey();
      }
    }
    boolean isInDoubt = elements.contains(was.value);
    for (var entry : fresh.entrySet()) {
      Place rival = entry.getKey();
      Former source = entry.getValue();
      if (rival.owner.equals(was.owner) && !valuesOf(source).equals(valuesOf(former))) {
        int own = source == null ? 0 : likeness(rival, source.place());
        isInDoubt |=
            (heir == null && source == null)
                || likeness(rival, was) > Math.max(own, heir == null ? 0 : likeness(heir, was));
      }
    }
    if (isInDoubt) {
      doubts.add(was.owner);
    }
  }

  private static ByteString valuesOf(@Nullable Former former) {
    return former != null && former.fields().hasValue() ? former.fields().own() : ByteString.EMPTY;
  }

  /**
   * How many components a new record may have taken from a former one. Numbers and empty values are
   * often the same by chance, so they count only where the identity of the records is lost.
   */
  private static int likeness(Place now, Place was) {
    int count = 0;
    for (int i = 0; i < now.components.size(); i++) {
      Object part = now.components.get(i);
      Object old = was.components.get(i);
      if (now.isCopy ? Objects.equals(part, old) : part == old && !isCommon(part)) {
        count++;
      }
    }
    return count;
  }

  /** Whether unrelated records are likely to have this instance. */
  private static boolean isCommon(@Nullable Object part) {
    return switch (part) {
      case Collection<?> it -> it.isEmpty() && Inspection.of(it).traits().kind().isImmutable();
      case Map<?, ?> it -> it.isEmpty() && Inspection.of(it).traits().kind().isImmutable();
      case null -> true;
      default ->
          part instanceof Number
              || part instanceof Boolean
              || part instanceof Character
              || part instanceof Enum
              || part instanceof Currency
              || EMPTY.stream().anyMatch(empty -> empty.equals(part));
    };
  }
}
