package io.roster.net.codec.internal.layout;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableSet;
import com.google.common.graph.Traverser;
import io.roster.net.codec.internal.CollectionShape;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.Shape;
import io.roster.net.codec.internal.Slots;
import io.roster.net.codec.internal.layout.StateLayout.Definition;
import io.roster.net.codec.internal.layout.StateLayout.Member;
import io.roster.net.codec.internal.layout.StateLayout.Presence;
import io.roster.net.codec.internal.layout.StateLayout.Reference;
import io.roster.net.codec.internal.type.ArrayCodec;
import io.roster.net.codec.internal.type.RecordCodec;
import io.roster.net.codec.internal.type.WrapperCodec;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The layout of a loaded type, with what its classes tell beyond the stored form. */
final class LayoutPlaces {

  private final LayoutBuilder.Traced traced;
  private final Supplier<Set<Reference>> elements = Suppliers.memoize(this::findElements);
  private final Supplier<Set<Reference>> keys = Suppliers.memoize(this::findKeys);
  private final Supplier<Set<Reference>> inSets = Suppliers.memoize(this::findInSets);

  LayoutPlaces(MessageBody body) {
    traced = LayoutBuilder.trace(body);
  }

  StateLayout layout() {
    return traced.layout();
  }

  Definition definition(Reference type) {
    return layout().definitions().get(type.index());
  }

  /** {@code owner} must have fields. */
  Shape shape(Reference owner, Member member) {
    Slots slots =
        switch (requireNonNull(traced.sources().get(owner))) {
          case RecordCodec record -> record.slots();
          case WrapperCodec wrapper -> wrapper.slots();
          case ArrayCodec array -> array.slots();
          case Object entry -> (Slots) entry;
        };
    return requireNonNull(slots.find(member.number())).shape;
  }

  /** The declared type of a record's component, and else {@code Object}. */
  Type declaredType(Reference owner, Member member) {
    if (traced.sources().get(owner) instanceof RecordCodec record) {
      for (RecordComponent component : record.type().getRecordComponents()) {
        if (component.getName().equals(member.name())) {
          return component.getGenericType();
        }
      }
    }
    return Object.class;
  }

  /**
   * Whether a value of this type can be where {@link UnknownSearch} finds no fixed place for it:
   * anywhere inside a collection, or inside a type that contains itself.
   */
  boolean isElement(Reference type) {
    return elements.get().contains(type);
  }

  private Set<Reference> findElements() {
    var found = new HashSet<Reference>();
    for (Reference owner : traced.sources().keySet()) {
      List<Member> members = definition(owner).members();
      Set<Reference> parts = within(members.stream());
      found.addAll(
          parts.contains(owner)
              ? parts
              : within(
                  members.stream().filter(it -> it.content().presence() == Presence.REPEATED)));
    }
    return found;
  }

  /** Whether a value of this type can be the key of a map, or a part of one. */
  boolean isKey(Reference type) {
    return keys.get().contains(type);
  }

  private Set<Reference> findKeys() {
    return within(
        traced.sources().entrySet().stream()
            .filter(it -> it.getValue() instanceof Slots)
            .map(entry -> definition(entry.getKey()).members().get(0)));
  }

  /** Whether a value of this type can be the element of a set, or a part of one. */
  boolean isInSet(Reference type) {
    return inSets.get().contains(type);
  }

  private Set<Reference> findInSets() {
    return within(
        traced.sources().keySet().stream()
            .filter(owner -> definition(owner).kind().hasFields())
            .flatMap(
                owner ->
                    definition(owner).members().stream()
                        .filter(
                            it ->
                                shape(owner, it) instanceof CollectionShape list
                                    && Set.class.isAssignableFrom(list.declared()))));
  }

  boolean isRecord(Reference type, Predicate<RecordCodec> test) {
    return traced.sources().get(type) instanceof RecordCodec it && test.test(it);
  }

  /** The records that a value can have, at any depth. */
  Stream<Class<?>> records() {
    return traced.sources().values().stream()
        .filter(RecordCodec.class::isInstance)
        .map(it -> ((RecordCodec) it).type());
  }

  /** The types of these members, and their parts at any depth. */
  private Set<Reference> within(Stream<Member> members) {
    var parts = Traverser.<Reference>forGraph(it -> typesOf(definition(it).members().stream()));
    return ImmutableSet.copyOf(parts.breadthFirst(typesOf(members)));
  }

  private static List<Reference> typesOf(Stream<Member> members) {
    return members
        .map(member -> member.content().type())
        .filter(Reference.class::isInstance)
        .map(Reference.class::cast)
        .toList();
  }
}
