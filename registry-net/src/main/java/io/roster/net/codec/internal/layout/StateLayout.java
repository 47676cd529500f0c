package io.roster.net.codec.internal.layout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32;

/**
 * Describes how the values of a type are encoded. Definitions refer to each other by index, so a
 * recursive type is finite. A layout that was read from a store has hashes but no names.
 *
 * @param root a built-in type, or the first definition
 */
record StateLayout(Target root, List<Definition> definitions) {

  /** No type has this definition, and nothing refers to it, so release 7 ignores it. */
  private static final Definition GUARD = Definition.tuple(List.of());

  /**
   * The same layout, which also tells code that cannot keep an unknown component to refuse. Release
   * 7 has dropped such components, so they may be removed ones in a state without the guard. A flat
   * record needs no guard.
   */
  StateLayout guarded() {
    if (isFlat()) {
      return this;
    }
    var all = new ArrayList<>(definitions);
    all.add(GUARD);
    return new StateLayout(root, all);
  }

  boolean isFlat() {
    return !hasType(type -> type instanceof Reference || type == BuiltInType.OBJECT);
  }

  boolean isGuarded() {
    return definitions.contains(GUARD);
  }

  /** Whether a member has such a type. */
  boolean hasType(Predicate<Target> test) {
    return definitions.stream()
        .flatMap(definition -> definition.members().stream())
        .anyMatch(member -> test.test(member.content().type()));
  }

  /** The type of a member. */
  sealed interface Target permits Reference, BuiltInType {}

  record Reference(int index) implements Target {}

  /** The ordinal is stored, so only append. */
  enum Kind {
    /** A message whose fields have no names: a wrapper, an array or a map entry. */
    TUPLE,
    /** Its components are numbered from 1 without gaps. */
    RECORD,
    NUMBERED_RECORD,
    ENUM,
    SEALED;

    boolean hasFields() {
      return this != ENUM && this != SEALED;
    }
  }

  /** How often a field is written. The ordinal is stored. */
  enum Presence {
    UNLESS_DEFAULT,
    AT_MOST_ONCE,
    REPEATED
  }

  record Definition(Kind kind, String name, List<Member> members) {

    static Definition tuple(List<Content> fields) {
      var members = new ArrayList<Member>();
      for (Content field : fields) {
        members.add(new Member(members.size() + 1, "", 0, field));
      }
      return new Definition(Kind.TUPLE, "", members);
    }
  }

  /**
   * A component, a constant or a variant.
   *
   * @param number the field number, or the position from 1
   * @param hash 16 bits of the name's CRC-32
   */
  record Member(int number, String name, int hash, Content content) {

    static Member named(int number, String name, Content content) {
      var crc = new CRC32();
      crc.update(name.getBytes(UTF_8));
      return new Member(number, name, (int) crc.getValue() & 0xffff, content);
    }
  }

  record Content(Presence presence, Target type) {

    /** Stands for the content of an enum constant, which has none. */
    static final Content NONE = once(BuiltInType.BOOLEAN);

    static Content once(Target type) {
      return new Content(Presence.AT_MOST_ONCE, type);
    }
  }
}
