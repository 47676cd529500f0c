package io.roster.net.codec.internal.layout;

import static java.util.Comparator.comparingInt;

import com.google.common.collect.HashBiMap;
import io.roster.net.codec.internal.CollectionShape;
import io.roster.net.codec.internal.EnumCodec;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.Shape;
import io.roster.net.codec.internal.Slots;
import io.roster.net.codec.internal.ValueCodec;
import io.roster.net.codec.internal.layout.StateLayout.Content;
import io.roster.net.codec.internal.layout.StateLayout.Definition;
import io.roster.net.codec.internal.layout.StateLayout.Kind;
import io.roster.net.codec.internal.layout.StateLayout.Member;
import io.roster.net.codec.internal.layout.StateLayout.Presence;
import io.roster.net.codec.internal.layout.StateLayout.Reference;
import io.roster.net.codec.internal.layout.StateLayout.Target;
import io.roster.net.codec.internal.type.ArrayCodec;
import io.roster.net.codec.internal.type.ConvertedCodec;
import io.roster.net.codec.internal.type.RecordCodec;
import io.roster.net.codec.internal.type.SealedCodec;
import io.roster.net.codec.internal.type.WrapperCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Derives a layout from a codec. It visits components by number and variants by name, so the result
 * does not depend on the compiler or the JVM.
 */
final class LayoutBuilder {

  private final Map<Object, Reference> references = new HashMap<>();

  /** The definitions that have a reference but are not built yet, in order of their index. */
  private final Queue<Supplier<Definition>> pending = new ArrayDeque<>();

  private LayoutBuilder() {}

  static StateLayout layoutOf(MessageBody body) {
    var builder = new LayoutBuilder();
    return builder.build(builder.target(body));
  }

  /** A layout, and the codec or the slots from which each definition was derived. */
  record Traced(StateLayout layout, Map<Reference, Object> sources) {}

  static Traced trace(MessageBody body) {
    var builder = new LayoutBuilder();
    StateLayout layout = builder.build(builder.target(body));
    return new Traced(layout, HashBiMap.create(builder.references).inverse());
  }

  /** The layout of a sealed interface that has only this variant. */
  static StateLayout layoutOf(SealedCodec.Variant variant) {
    var builder = new LayoutBuilder();
    return builder.build(builder.define(variant, () -> builder.sealed("", List.of(variant))));
  }

  private StateLayout build(Target root) {
    var definitions = new ArrayList<Definition>();
    while (!pending.isEmpty()) {
      definitions.add(pending.remove().get());
    }
    return new StateLayout(root, definitions);
  }

  private Target target(ValueCodec codec) {
    BuiltInType builtIn = BuiltInType.of(codec);
    if (builtIn != null) {
      return builtIn;
    }
    return switch (codec) {
      case ConvertedCodec converted -> target(converted.form());
      case RecordCodec record -> define(record, () -> record(record));
      case SealedCodec sealed ->
          define(sealed, () -> sealed(sealed.type().getSimpleName(), sealed.variantsByName()));
      case EnumCodec constants -> define(constants.type(), () -> constants(constants.type()));
      case WrapperCodec wrapper -> define(wrapper, () -> tuple(wrapper.shape()));
      case ArrayCodec array -> define(array, () -> tuple(array.shape()));
      default -> throw new IllegalStateException("expected a codec with a layout, got: " + codec);
    };
  }

  private Reference define(Object key, Supplier<Definition> definition) {
    Reference reference = references.get(key);
    if (reference == null) {
      reference = new Reference(references.size());
      references.put(key, reference);
      pending.add(definition);
    }
    return reference;
  }

  private Definition record(RecordCodec codec) {
    List<Member> members =
        codec.components().stream()
            .sorted(comparingInt(component -> component.slot().number))
            .map(it -> Member.named(it.slot().number, it.name(), content(it.slot().shape)))
            .toList();
    boolean hasGaps = !members.isEmpty() && members.getLast().number() != members.size();
    return new Definition(
        hasGaps ? Kind.NUMBERED_RECORD : Kind.RECORD, codec.type().getSimpleName(), members);
  }

  private Definition sealed(String name, List<SealedCodec.Variant> variants) {
    var members = new ArrayList<Member>();
    for (SealedCodec.Variant variant : variants) {
      var content = Content.once(target(variant.codec()));
      members.add(Member.named(members.size() + 1, variant.name(), content));
    }
    return new Definition(Kind.SEALED, name, members);
  }

  private static Definition constants(Class<?> type) {
    var members = new ArrayList<Member>();
    for (Object constant : type.getEnumConstants()) {
      members.add(Member.named(members.size() + 1, ((Enum<?>) constant).name(), Content.NONE));
    }
    return new Definition(Kind.ENUM, type.getSimpleName(), members);
  }

  private Definition tuple(Shape... fields) {
    return Definition.tuple(Stream.of(fields).map(this::content).toList());
  }

  private Content content(Shape shape) {
    return switch (shape) {
      case Shape.Single(ValueCodec codec) when codec.absent().isPresent() ->
          new Content(Presence.UNLESS_DEFAULT, target(codec));
      case Shape.Single(ValueCodec codec) -> Content.once(target(codec));
      case Shape.AtMostOne(ValueCodec codec) -> Content.once(target(codec));
      case CollectionShape collection -> new Content(Presence.REPEATED, element(collection));
    };
  }

  private Target element(CollectionShape collection) {
    Slots entry = collection.entry();
    return entry == null
        ? target(collection.keys())
        : define(entry, () -> tuple(entry.get(0).shape, entry.get(1).shape));
  }
}
