package io.roster.net.codec.internal.layout;

import static io.roster.net.codec.internal.layout.LayoutComparison.byNumber;
import static io.roster.net.codec.internal.layout.LayoutComparison.nameOf;

import com.google.common.collect.Iterables;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.Shape;
import io.roster.net.codec.internal.layout.LayoutComparison.Match;
import io.roster.net.codec.internal.layout.LayoutComparison.Misfit;
import io.roster.net.codec.internal.layout.LayoutComparison.Step;
import io.roster.net.codec.internal.layout.StateLayout.Definition;
import io.roster.net.codec.internal.layout.StateLayout.Kind;
import io.roster.net.codec.internal.layout.StateLayout.Member;
import io.roster.net.codec.internal.layout.StateLayout.Reference;
import io.roster.net.codec.internal.layout.TypeUse.Harm;
import io.roster.net.codec.internal.type.RecordCodec;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The changes between two versions of one type. {@link LayoutComparison} pairs their parts, and
 * finds what a node would refuse to load. This class adds what fails only for some values, or only
 * in the old build.
 */
final class LayoutChanges {

  /**
   * A component that both versions have, with its declared types.
   *
   * @param isHidden whether it is a {@code ReplyTo} in an element, where no caller looks for it
   */
  record Component(String where, Type before, Type now, boolean isHidden) {}

  private record Finding(Harm harm, String where, String change, String remedy) {}

  private final TypeUse use;
  private final Set<Class<?>> received;
  private final LayoutPlaces old;
  private final LayoutPlaces current;
  private final List<Finding> findings = new ArrayList<>();
  private final List<Component> components = new ArrayList<>();

  /** {@code received} are the records that a state's worker gets in its messages. */
  LayoutChanges(TypeUse use, MessageBody before, MessageBody now, Set<Class<?>> received) {
    this.use = use;
    this.received = received;
    old = new LayoutPlaces(before);
    current = new LayoutPlaces(now);
    if (!old.layout().root().equals(current.layout().root())) {
      retyped(Harm.NEW_FAILS, "", ShapeChange.label(before), ShapeChange.label(now));
    }
    LayoutComparison.matches("", old.layout(), current.layout(), use.lastResort())
        .forEach(this::compare);
  }

  List<TypeChange> changesOf(String subject) {
    return findings.stream()
        .filter(it -> use != TypeUse.MIGRATED_STATE || it.harm() == Harm.NEW_FAILS)
        .map(
            it ->
                new TypeChange(
                    use.verdictOf(it.harm()), subject, it.where(), it.change(), it.remedy()))
        .toList();
  }

  List<Component> components() {
    return components;
  }

  private void add(Harm harm, String where, String change, String remedy) {
    findings.add(new Finding(harm, where, change, remedy));
  }

  private String orElse(String remedy) {
    return remedy + ", or " + use.lastResort();
  }

  private void compare(Match match) {
    Misfit misfit = match.misfit();
    Step step = match.step();
    if (misfit != null) {
      if (findings.stream()
          .noneMatch(it -> it.harm() == Harm.NEW_FAILS && it.where().equals(misfit.where))) {
        add(Harm.NEW_FAILS, misfit.where, misfit.change, misfit.advice);
      }
    } else if (step.before() instanceof Reference from && step.now() instanceof Reference to) {
      Definition before = old.definition(from);
      Definition now = current.definition(to);
      compareNames(before, now);
      switch (now.kind()) {
        case ENUM -> compareConstants(before, now);
        case SEALED -> compareVariants(before, now);
        case TUPLE, RECORD, NUMBERED_RECORD -> compareFields(step.where(), from, to);
      }
    }
  }

  private void compareNames(Definition before, Definition now) {
    if (before.name().equals(now.name()) || before.name().isEmpty() || now.name().isEmpty()) {
      return;
    }
    boolean isUnlike =
        !(before.members().isEmpty() && now.members().isEmpty())
            && Collections.disjoint(namesIn(before), namesIn(now));
    add(
        Harm.NONE,
        now.name(),
        "renamed from " + before.name(),
        isUnlike
            ? "make sure that it means the same: it shares no name with %s, but is read as one"
                .formatted(before.name())
            : "");
  }

  private static List<String> namesIn(Definition definition) {
    return definition.members().stream().map(Member::name).toList();
  }

  private void compareConstants(Definition before, Definition now) {
    Map<Integer, Member> olds = byNumber(before);
    for (Member constant : now.members()) {
      Member was = olds.remove(constant.number());
      if (was == null) {
        newValue(nameOf(now, constant), "constant appended");
      } else {
        compareNames(nameOf(now, constant), was, constant);
      }
    }
    for (Member was : olds.values()) {
      add(Harm.NEW_FAILS, nameOf(before, was), "constant removed", orElse("keep it"));
    }
  }

  private void compareNames(String where, Member before, Member now) {
    if (!before.name().equals(now.name()) && !before.name().isEmpty() && !now.name().isEmpty()) {
      add(Harm.NONE, where, "renamed from " + before.name(), "");
    }
  }

  private void newValue(String where, String change) {
    add(
        Harm.OLD_FAILS_ON_NEW_VALUES,
        where,
        change,
        "first deploy code that accepts it, and then code that uses it");
  }

  private void compareVariants(Definition before, Definition now) {
    List<Member> removed = missingFrom(now, before);
    List<Member> added = missingFrom(before, now);
    if (removed.size() == 1 && added.size() == 1) {
      String name = removed.getFirst().name();
      add(
          Harm.NEW_FAILS,
          nameOf(now, added.getFirst()),
          "replaces the variant " + name,
          "if it was renamed, annotate it with @WireName(\"%s\"), and else keep %s"
              .formatted(name, name));
      return;
    }
    added.forEach(variant -> newValue(nameOf(now, variant), "variant added"));
    for (Member variant : removed) {
      add(
          Harm.NEW_FAILS,
          nameOf(before, variant),
          "variant removed",
          added.isEmpty()
              ? "keep it until no node uses it and nothing stored has it"
              : "if it was renamed, annotate it with @WireName(\"%s\"), and else keep it"
                  .formatted(variant.name()));
    }
  }

  private static List<Member> missingFrom(Definition other, Definition definition) {
    List<String> names = namesIn(other);
    return definition.members().stream().filter(it -> !names.contains(it.name())).toList();
  }

  private void compareFields(String outer, Reference from, Reference to) {
    Definition before = old.definition(from);
    Definition now = current.definition(to);
    Map<Integer, Member> olds = byNumber(before);
    for (Member member : now.members()) {
      String where = now.kind() == Kind.TUPLE ? outer : nameOf(now, member);
      Shape shape = current.shape(to, member);
      Member was = olds.remove(member.number());
      if (was == null) {
        added(
            where,
            shape,
            fateOf(member, old, from),
            current.isRecord(to, RecordCodec::hasOwnConstructor));
        continue;
      }
      Shape earlier = old.shape(from, was);
      Harm harm = ShapeChange.harmOf(earlier, shape);
      if (harm == Harm.NONE) {
        compareNames(where, was, member);
      } else {
        retyped(harm, where, ShapeChange.label(earlier), ShapeChange.label(shape));
      }
      components.add(
          new Component(
              where,
              old.declaredType(from, was),
              current.declaredType(to, member),
              member.content().type() == BuiltInType.ALIAS && current.isElement(to)));
    }
    for (Member was : olds.values()) {
      String where = before.kind() == Kind.TUPLE ? outer : nameOf(before, was);
      removed(where, old.shape(from, was), fateOf(was, current, to));
    }
  }

  /** What the build that lacks a component does with its value. */
  private enum Fate {
    IGNORED,
    KEPT,
    DROPPED,
    /** Keys that differ only in the value become one key, or their message is refused. */
    MERGED,
    /** Kept, but a message fails if its record replaces one with a value. */
    PINNED,
    REFUSED
  }

  private Fate fateOf(Member member, LayoutPlaces reader, Reference lacking) {
    if (use != TypeUse.STATE) {
      boolean isKey = reader.isKey(lacking) || (use.isSent() && reader.isInSet(lacking));
      return isKey ? Fate.MERGED : Fate.IGNORED;
    }
    Member last = Iterables.getLast(reader.definition(lacking).members(), null);
    if (last != null && member.number() < last.number()) {
      return reader.isKey(lacking) ? Fate.MERGED : Fate.DROPPED;
    }
    if (reader.isElement(lacking)) {
      return Fate.REFUSED;
    }
    return reader.isRecord(lacking, it -> received.contains(it.type())) ? Fate.PINNED : Fate.KEPT;
  }

  private void added(String where, Shape shape, Fate fate, boolean mayBeChecked) {
    String type = ShapeChange.label(shape);
    if (!ShapeChange.hasDefault(shape)) {
      add(
          Harm.NEW_FAILS,
          where,
          "added as " + type + ", which has no default value",
          orElse("wrap it in an Optional"));
    } else if (fate == Fate.DROPPED) {
      add(
          Harm.OLD_FAILS,
          where,
          "added in a gap between the numbers, so the old build drops its value",
          "give it a higher number than all others");
    } else if (fate == Fate.MERGED) {
      add(
          Harm.OLD_FAILS_ON_NEW_VALUES,
          where,
          "added to a key or to the element of a set, so the old build cannot tell apart those that differ only in it",
          "first deploy it and leave it empty, and then deploy code that fills it");
    } else if (fate != Fate.REFUSED && fate != Fate.PINNED) {
      String remedy =
          "make sure that the constructor accepts zero or empty, which older values have";
      add(Harm.NONE, where, "added as " + type, mayBeChecked ? remedy : "");
    } else if (ShapeChange.canBeUnwritten(shape)) {
      add(
          Harm.OLD_FAILS_ON_NEW_VALUES,
          where,
          fate == Fate.PINNED
              ? "added to a record that is also in a message, so the old build stores that without the value, and fails a message that replaces one with a value"
              : "added to an element, so the old build refuses a worker that has a value in it",
          "first deploy it and leave it empty, and then deploy code that fills it");
    } else {
      add(
          Harm.OLD_FAILS,
          where,
          fate == Fate.PINNED
              ? "added as "
                  + type
                  + " to a record that is also in a message, so the old build fails a message that replaces it, even if it is empty"
              : "added to an element as "
                  + type
                  + ", which the old build refuses even if it is empty",
          "wrap it in an Optional, and fill that in a second deploy");
    }
  }

  private void removed(String where, Shape shape, Fate fate) {
    String migration = "raise the version, and add a migration that changes nothing";
    if (fate == Fate.REFUSED) {
      add(
          Harm.NEW_FAILS,
          where,
          "removed from an element, so the new build refuses a worker that has a value in it",
          migration);
    } else if (fate == Fate.PINNED) {
      add(
          Harm.NEW_FAILS,
          where,
          "removed from a record that is also in a message, so the new build fails a message that replaces one with a value",
          migration);
    } else if (fate == Fate.MERGED) {
      add(
          Harm.NEW_FAILS,
          where,
          "removed from a key or from the element of a set, so the new build cannot tell apart those that differ only in it",
          orElse("keep it"));
    } else if (!ShapeChange.hasDefault(shape)) {
      add(Harm.OLD_FAILS, where, "removed, but the old build requires it", orElse("keep it"));
    } else if (fate == Fate.KEPT) {
      add(
          Harm.NONE,
          where,
          "removed, but its values stay in the stored states",
          "to delete them or to use the number again, " + migration);
    } else {
      add(
          Harm.NONE,
          where,
          "removed",
          "make sure that the old build can do without it: it reads zero or empty");
    }
  }

  private void retyped(Harm harm, String where, String before, String now) {
    add(
        harm,
        where,
        "changed from " + before + " to " + now,
        harm == Harm.OLD_FAILS_ON_NEW_VALUES
            ? "first deploy it with values that fit " + before + ", and then code that uses others"
            : orElse("keep the type and append a new component"));
  }
}
