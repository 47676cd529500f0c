package io.roster.net.codec.internal.layout;

import static java.util.Objects.requireNonNull;

import io.roster.net.codec.CodecException;
import io.roster.net.codec.internal.CollectionShape;
import io.roster.net.codec.internal.Shape;
import io.roster.net.codec.internal.ValueCodec;
import io.roster.net.codec.internal.type.AliasTable;
import io.roster.net.codec.internal.type.ArrayCodec;
import io.roster.net.codec.internal.type.ConvertedCodec;
import io.roster.net.codec.internal.type.DynamicCodec;
import io.roster.net.codec.internal.type.RecordCodec;
import io.roster.net.codec.internal.type.SealedCodec;
import io.roster.net.codec.internal.type.WrapperCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the instances of the records in a state or a message, in the places where {@link
 * UnknownSearch} finds their bytes.
 */
final class RecordSearch {

  /** A value that is encoded with fields of its own. Compared by identity. */
  static final class Place {
    final Object value;

    /** The name of the class; empty unless the value is a record. */
    final String owner;

    /** Whether a conversion may have made the value, so that its identity says nothing. */
    final boolean isCopy;

    String variant = "";
    List<@Nullable Object> components = List.of();
    final Map<Integer, Place> nested = new HashMap<>();

    private Place(Object value, String owner, boolean isCopy) {
      this.value = value;
      this.owner = owner;
      this.isCopy = isCopy;
    }
  }

  /**
   * @param fixed all records that have a fixed place
   * @param elements those of the wanted classes that have none
   */
  record Result(Place root, List<Place> fixed, List<Place> elements) {}

  /** The field of a variant's content. */
  private static final int CONTENT = 2;

  private final AliasTable table;
  private final Set<String> wanted;
  private final List<Place> fixed = new ArrayList<>();
  private final List<Place> elements = new ArrayList<>();
  private final Set<RecordCodec> enclosing = new HashSet<>();
  private final Map<ValueCodec, Boolean> isWorthSearching = new HashMap<>();

  private RecordSearch(AliasTable table, Set<String> wanted) {
    this.table = table;
    this.wanted = wanted;
  }

  /** {@code wanted} has names of classes. Collections that cannot contain them are skipped. */
  static Result of(
      AliasTable table, Set<String> wanted, ValueCodec codec, Object value, boolean isCopy)
      throws CodecException {
    var search = new RecordSearch(table, wanted);
    return new Result(search.content(codec, value, false, isCopy), search.fixed, search.elements);
  }

  private Place content(ValueCodec codec, Object value, boolean isElement, boolean isCopy)
      throws CodecException {
    var place = new Place(value, "", isCopy);
    switch (codec) {
      case RecordCodec record -> place = record(record, value, isElement, isCopy);
      case ConvertedCodec it when !it.isBuiltIn() ->
          place = content(it.form(), it.toForm(value), isElement, true);
      case WrapperCodec wrapper -> field(place, 1, wrapper.shape(), value, isElement);
      case ArrayCodec array ->
          field(place, 1, array.shape(), Arrays.asList((Object[]) value), isElement);
      case SealedCodec sealed -> {
        SealedCodec.Variant variant = sealed.variantOf(value);
        place.variant = variant.name();
        place.nested.put(CONTENT, content(variant.codec(), value, isElement, isCopy));
      }
      case DynamicCodec unused -> {
        var entry = table.entryOf(value);
        place.variant = entry.alias();
        place.nested.put(CONTENT, content(entry.body(), value, isElement, isCopy));
      }
      default -> {}
    }
    return place;
  }

  private Place record(RecordCodec record, Object value, boolean isInElement, boolean isCopy)
      throws CodecException {
    var place = new Place(value, record.type().getName(), isCopy);
    boolean isOutermost = enclosing.add(record);
    boolean isElement = isInElement || !isOutermost;
    if (!isElement) {
      fixed.add(place);
    } else if (wanted.contains(place.owner)) {
      elements.add(place);
    }
    place.components = Arrays.asList(record.parts(value));
    for (int i = 0; i < place.components.size(); i++) {
      var slot = record.slots().get(i);
      field(place, slot.number, slot.shape, place.components.get(i), isElement);
    }
    if (isOutermost) {
      enclosing.remove(record);
    }
    if (isElement) {
      place.nested.clear();
    }
    return place;
  }

  private void field(Place in, int number, Shape shape, @Nullable Object value, boolean isElement)
      throws CodecException {
    if (value == null) {
      return;
    }
    switch (shape) {
      case Shape.Single(ValueCodec codec) ->
          in.nested.put(number, content(codec, value, isElement, in.isCopy));
      case Shape.AtMostOne(ValueCodec codec) ->
          field(in, number, new Shape.Single(codec), ((Optional<?>) value).orElse(null), isElement);
      case CollectionShape map when map.entry() != null -> {
        each(map.keys(), ((Map<?, ?>) value).keySet(), in.isCopy);
        each(codecsOf(map).toList().getLast(), ((Map<?, ?>) value).values(), in.isCopy);
      }
      case CollectionShape list -> each(list.keys(), (Collection<?>) value, in.isCopy);
    }
  }

  private void each(ValueCodec codec, Collection<?> values, boolean isCopy) throws CodecException {
    if (isWorthSearching.computeIfAbsent(codec, it -> canHoldWanted(it, new HashSet<>()))) {
      for (Object value : values) {
        var unused = content(codec, value, true, isCopy);
      }
    }
  }

  private boolean canHoldWanted(ValueCodec codec, Set<ValueCodec> seen) {
    if (codec instanceof DynamicCodec
        || (codec instanceof RecordCodec record && wanted.contains(record.type().getName()))) {
      return true;
    }
    Stream<? extends ValueCodec> parts =
        switch (codec) {
          case RecordCodec it -> it.components().stream().flatMap(c -> codecsOf(c.slot().shape));
          case ConvertedCodec it -> Stream.of(it.form());
          case WrapperCodec it -> codecsOf(it.shape());
          case ArrayCodec it -> codecsOf(it.shape());
          case SealedCodec it -> it.variantsByName().stream().map(SealedCodec.Variant::codec);
          default -> Stream.empty();
        };
    return seen.add(codec) && parts.anyMatch(part -> canHoldWanted(part, seen));
  }

  private static Stream<ValueCodec> codecsOf(Shape shape) {
    return switch (shape) {
      case Shape.Single(ValueCodec codec) -> Stream.of(codec);
      case Shape.AtMostOne(ValueCodec codec) -> Stream.of(codec);
      case CollectionShape list when list.entry() == null -> Stream.of(list.keys());
      case CollectionShape map ->
          Stream.concat(Stream.of(map.keys()), codecsOf(requireNonNull(map.entry()).get(1).shape));
    };
  }
}
