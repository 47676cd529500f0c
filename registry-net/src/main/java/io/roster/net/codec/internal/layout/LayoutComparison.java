package io.roster.net.codec.internal.layout;

import io.roster.net.codec.CodecException;
import io.roster.net.codec.internal.layout.StateLayout.Content;
import io.roster.net.codec.internal.layout.StateLayout.Definition;
import io.roster.net.codec.internal.layout.StateLayout.Kind;
import io.roster.net.codec.internal.layout.StateLayout.Member;
import io.roster.net.codec.internal.layout.StateLayout.Presence;
import io.roster.net.codec.internal.layout.StateLayout.Reference;
import io.roster.net.codec.internal.layout.StateLayout.Target;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the current type would misread a state with the stored layout. It accepts changes
 * that fail only for some values, such as {@code long} to {@code int} or a removed variant, because
 * the decoder refuses those values.
 *
 * <p>It compares types at every depth, so it also refuses a change in a part that this state does
 * not use. Names are compared by 16-bit hashes. A moved name is missed with a chance of at most 1
 * in 32,768, and two variants with the same hash are not checked. A new name is mistaken for one
 * that has disappeared from the same type with a chance of 1 in 65,536 for each pair. A component
 * that is both moved and renamed counts as renamed if the types fit.
 *
 * <p>A value may become an {@code Optional} or a list, unless it is an enum. Zero, false and empty
 * values then become empty. A list may become another collection, but not an array or one value.
 */
final class LayoutComparison {

  private final String remedy;
  private final String advice;
  private final StateLayout stored;
  private final StateLayout current;

  /** Each pair of types is compared once, so the comparison of recursive types ends. */
  private final Set<List<Target>> seen = new HashSet<>();

  private final Queue<Step> pending = new ArrayDeque<>();

  /** {@code where} names the innermost component of the current type. */
  record Step(String where, Target before, Target now) {}

  /** Two types in the same place of both layouts. {@code misfit} is null if they fit. */
  record Match(Step step, @Nullable Misfit misfit) {}

  /** Why a stored value would be misread. */
  static final class Misfit extends Exception {
    private static final long serialVersionUID = 1L;

    final String where;
    final String change;
    final String advice;

    Misfit(String where, String change, String advice) {
      super(where + ": " + change + "; " + advice, null, false, false);
      this.where = where;
      this.change = change;
      this.advice = advice;
    }
  }

  private LayoutComparison(StateLayout stored, StateLayout current, String remedy) {
    this.stored = stored;
    this.current = current;
    this.remedy = remedy;
    advice = "append new components, keep the old numbers with @Field, or " + remedy;
  }

  static void requireReadable(String where, StateLayout stored, StateLayout current, String remedy)
      throws CodecException {
    for (Match match : matches(where, stored, current, remedy)) {
      Misfit misfit = match.misfit();
      if (misfit != null) {
        throw new CodecException(
            CodecException.Kind.MALFORMED, String.valueOf(misfit.getMessage()));
      }
    }
  }

  /** The outer types come first. A misfit hides the rest of its type. */
  static List<Match> matches(String where, StateLayout stored, StateLayout current, String remedy) {
    var comparison = new LayoutComparison(stored, current, remedy);
    comparison.add(where, stored.root(), current.root());
    var matches = new ArrayList<Match>();
    while (!comparison.pending.isEmpty()) {
      Step step = comparison.pending.remove();
      try {
        comparison.compare(step);
        matches.add(new Match(step, null));
      } catch (Misfit misfit) {
        matches.add(new Match(step, misfit));
      }
    }
    return matches;
  }

  private void add(String where, Target before, Target now) {
    if (seen.add(List.of(before, now))) {
      pending.add(new Step(where, before, now));
    }
  }

  private void compare(Step step) throws Misfit {
    if (step.before() instanceof BuiltInType before && step.now() instanceof BuiltInType now) {
      if (!before.isReadableAs(now)) {
        throw changedType(step);
      }
      return;
    }
    Definition before = definition(stored, step.before());
    Definition now = definition(current, step.now());
    if (before == null || now == null) {
      if (!isUnchecked(step.before(), now) && !isUnchecked(step.now(), before)) {
        throw changedType(step);
      }
    } else if (before.kind().hasFields() && now.kind().hasFields()) {
      compareFields(step.where(), before, now);
    } else if (before.kind() != now.kind()) {
      throw changedType(step);
    } else if (now.kind() == Kind.ENUM) {
      requireSameNumbers(before, now);
    } else {
      compareVariants(before, now);
    }
  }

  /** Null for a built-in type that has no parts. */
  private static @Nullable Definition definition(StateLayout layout, Target type) {
    return switch (type) {
      case Reference(int index) -> layout.definitions().get(index);
      case BuiltInType builtIn when builtIn.parts().isEmpty() -> null;
      case BuiltInType builtIn ->
          Definition.tuple(builtIn.parts().stream().map(Content::once).toList());
    };
  }

  /** Whether the content of {@code type} is unknown, and may have the encoding of the other. */
  private static boolean isUnchecked(Target type, @Nullable Definition other) {
    return other != null
        && ((type == BuiltInType.PROTOBUF_MESSAGE && other.kind() != Kind.ENUM)
            || (type == BuiltInType.OBJECT && other.kind() == Kind.SEALED));
  }

  private void compareFields(String outer, Definition before, Definition now) throws Misfit {
    if (before.kind() != Kind.TUPLE && now.kind() != Kind.TUPLE) {
      requireSameNumbers(before, now);
    }
    Map<Integer, Member> byNumber = byNumber(before);
    for (Member member : now.members()) {
      Member old = byNumber.get(member.number());
      if (old != null) {
        String where = now.kind() == Kind.TUPLE ? outer : nameOf(now, member);
        compareContent(where, old.content(), member.content());
      }
    }
  }

  private void compareContent(String where, Content before, Content now) throws Misfit {
    boolean wasRepeated = before.presence() == Presence.REPEATED;
    boolean isRepeated = now.presence() == Presence.REPEATED;
    if (wasRepeated && !isRepeated) {
      throw new Misfit(where, "was stored as a collection or map, and is now one value", advice);
    }
    if (before.presence() == Presence.UNLESS_DEFAULT
        && now.presence() != Presence.UNLESS_DEFAULT
        && isEnum(stored, before.type())
        && isEnum(current, now.type())) {
      throw new Misfit(
          where, "was stored as a plain enum, whose first constant would be lost", advice);
    }
    boolean isPacked = before.type() instanceof BuiltInType array && array.isPacked(now.type());
    if (!(isPacked && isRepeated && !wasRepeated)) {
      add(where, before.type(), now.type());
    }
  }

  private static boolean isEnum(StateLayout layout, Target type) {
    Definition definition = definition(layout, type);
    return definition != null && definition.kind() == Kind.ENUM;
  }

  /**
   * A name has moved if its hash has left one number and arrived at another. A member that keeps
   * its name and number does neither, so its hash may collide with any other.
   */
  private void requireSameNumbers(Definition before, Definition now) throws Misfit {
    var departed = new HashMap<Integer, Member>();
    changed(before, now).forEach(member -> departed.put(member.hash(), member));
    for (Member member : changed(now, before)) {
      Member old = departed.get(member.hash());
      if (old == null) {
        continue;
      }
      throw now.kind() == Kind.ENUM
          ? new Misfit(
              nameOf(now, member),
              "was stored with ordinal %s, and now has ordinal %s"
                  .formatted(old.number() - 1, member.number() - 1),
              "append new constants, or " + remedy)
          : new Misfit(
              nameOf(now, member),
              "was stored with number %s, and now has number %s"
                  .formatted(old.number(), member.number()),
              advice);
    }
  }

  /** The members that {@code other} does not have with the same number and hash. */
  private static List<Member> changed(Definition definition, Definition other) {
    Map<Integer, Member> others = byNumber(other);
    return definition.members().stream()
        .filter(
            member -> {
              Member same = others.get(member.number());
              return same == null || same.hash() != member.hash();
            })
        .toList();
  }

  static Map<Integer, Member> byNumber(Definition definition) {
    var members = new HashMap<Integer, Member>();
    definition.members().forEach(member -> members.put(member.number(), member));
    return members;
  }

  /** Skips variants whose hashes collide, because they cannot be matched. */
  private void compareVariants(Definition before, Definition now) {
    Map<Integer, List<Member>> olds = byHash(before);
    Map<Integer, List<Member>> variants = byHash(now);
    for (Member variant : now.members()) {
      List<Member> old = olds.getOrDefault(variant.hash(), List.of());
      if (old.size() == 1 && List.of(variant).equals(variants.get(variant.hash()))) {
        add(nameOf(now, variant), old.getFirst().content().type(), variant.content().type());
      }
    }
  }

  private static Map<Integer, List<Member>> byHash(Definition definition) {
    return definition.members().stream().collect(Collectors.groupingBy(Member::hash));
  }

  static String nameOf(Definition definition, Member member) {
    return definition.name() + "." + member.name();
  }

  private Misfit changedType(Step step) {
    return new Misfit(
        step.where(),
        "was stored with the type %s, and now has the type %s"
            .formatted(label(stored, step.before()), label(current, step.now())),
        advice);
  }

  private static String label(StateLayout layout, Target type) {
    return switch (type) {
      case BuiltInType builtIn -> builtIn.label();
      case Reference(int index) ->
          switch (layout.definitions().get(index).kind()) {
            case TUPLE -> "array, map entry or wrapped value";
            case RECORD, NUMBERED_RECORD -> "record";
            case ENUM -> "enum";
            case SEALED -> "sealed interface";
          };
    };
  }
}
