package io.roster.junit.deploy;

import static io.roster.junit.deploy.RandomTypes.Form.ENUM;
import static io.roster.junit.deploy.RandomTypes.Form.RECORD;
import static io.roster.junit.deploy.RandomTypes.Form.SEALED;

import io.roster.junit.deploy.RandomTypes.Declaration;
import io.roster.junit.deploy.RandomTypes.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** A change of one declaration, as a programmer might make it. */
enum Mutation {
  RENAME_CLASS,
  RENAME_VARIANT_WITH_WIRE_NAME,
  RENAME_MEMBER,
  APPEND_DEFAULTED,
  APPEND_CONTAINER,
  APPEND_ANY,
  INSERT,
  ADD_IN_GAP,
  REMOVE,
  REMOVE_WITH_NUMBERS,
  REORDER,
  REORDER_WITH_NUMBERS,
  APPEND_CONSTANT,
  ADD_VARIANT,
  REMOVE_VARIANT,
  BOX,
  WIDEN,
  CHANGE_CONTAINER,
  CHANGE_TYPE;

  private static final Map<String, String> WIDER =
      Map.of(
          "byte", "short",
          "short", "int",
          "int", "long",
          "Integer", "Long",
          "OptionalInt", "OptionalLong",
          "URI", "String");

  /**
   * Changes up to three declarations. Each changes once, because nothing can tell a component that
   * has been both moved and renamed from another one.
   */
  static List<Mutation> applySome(RandomTypes types) {
    var unchanged = new ArrayList<>(types.declarations);
    var applied = new ArrayList<Mutation>();
    int count = types.oneOf(List.of(1, 1, 1, 2, 3));
    while (applied.size() < count && !unchanged.isEmpty()) {
      Mutation mutation = types.oneOf(List.of(values()));
      Collections.shuffle(unchanged, types.random);
      for (Declaration it : unchanged) {
        if (mutation.applyTo(it, types)) {
          applied.add(mutation);
          unchanged.remove(it);
          break;
        }
      }
    }
    return applied;
  }

  /** False if this mutation does not suit the declaration. */
  private boolean applyTo(Declaration it, RandomTypes types) {
    List<Member> members = it.members;
    int at = members.isEmpty() ? -1 : types.random.nextInt(members.size());
    if (!suits(it, at, types)) {
      return false;
    }
    switch (this) {
      case RENAME_CLASS -> it.isRenamed = true;
      case RENAME_VARIANT_WITH_WIRE_NAME -> {
        it.isRenamed = true;
        it.keepsWireName = true;
      }
      case RENAME_MEMBER -> {
        Member old = members.get(at);
        members.set(at, new Member("renamed" + old.name(), old.number(), old.type()));
      }
      case APPEND_DEFAULTED -> append(it, types.oneOf(RandomTypes.DEFAULTED), types);
      case APPEND_CONTAINER -> append(it, types.inContainer(types.newType(2)), types);
      case APPEND_ANY -> append(it, types.newType(2), types);
      case APPEND_CONSTANT -> members.add(new Member(types.newName("CONSTANT"), 0, ""));
      case INSERT ->
          members.add(at, new Member(types.newName("part"), it.nextNumber(), types.newType(3)));
      case ADD_IN_GAP ->
          members.add(new Member(types.newName("part"), gapIn(it), types.newType(3)));
      case REMOVE, REMOVE_WITH_NUMBERS -> members.remove(at);
      case REORDER, REORDER_WITH_NUMBERS -> Collections.swap(members, at, at - 1);
      case ADD_VARIANT -> types.newRecord(2).parent = it.name;
      case REMOVE_VARIANT -> it.parent = "";
      case BOX -> retype(it, at, RandomTypes.boxed(members.get(at).type()));
      case WIDEN -> retype(it, at, WIDER.getOrDefault(members.get(at).type(), ""));
      case CHANGE_CONTAINER -> {
        String type = members.get(at).type();
        String content = type.replaceAll("^(?:Optional|List|Set)<(.*)>$", "$1");
        boolean isUnwrapped = !content.equals(type) && !content.equals(it.name) && at % 2 == 0;
        retype(it, at, isUnwrapped ? content : types.inContainer(content));
      }
      case CHANGE_TYPE ->
          retype(it, at, types.oneOf(at % 3 == 2 ? RandomTypes.OTHERS : RandomTypes.DEFAULTED));
    }
    it.isNumbered |= this == REMOVE_WITH_NUMBERS || this == REORDER_WITH_NUMBERS;
    return true;
  }

  private boolean suits(Declaration it, int at, RandomTypes types) {
    boolean hasComponent = it.form == RECORD && at >= 0;
    String type = hasComponent ? it.members.get(at).type() : "";
    return switch (this) {
      case RENAME_CLASS -> true;
      case RENAME_VARIANT_WITH_WIRE_NAME -> !it.parent.isEmpty();
      case RENAME_MEMBER, INSERT -> at >= 0;
      case APPEND_DEFAULTED, APPEND_CONTAINER, APPEND_ANY -> it.form == RECORD;
      case ADD_IN_GAP -> it.isNumbered && gapIn(it) < it.nextNumber();
      case REMOVE -> hasComponent || it.members.size() > 1;
      case REORDER -> at > 0;
      case REORDER_WITH_NUMBERS -> hasComponent && at > 0;
      case APPEND_CONSTANT -> it.form == ENUM;
      case ADD_VARIANT -> it.form == SEALED;
      case REMOVE_VARIANT ->
          !it.parent.isEmpty()
              && types.declarations.stream().filter(d -> d.parent.equals(it.parent)).count() > 1;
      case BOX -> type.matches("[a-z]+");
      case WIDEN -> WIDER.containsKey(type);
      case REMOVE_WITH_NUMBERS, CHANGE_CONTAINER, CHANGE_TYPE -> hasComponent;
    };
  }

  private static int gapIn(Declaration record) {
    return IntStream.iterate(1, number -> number + 1)
        .filter(number -> record.members.stream().noneMatch(it -> it.number() == number))
        .findFirst()
        .orElseThrow();
  }

  private static void append(Declaration record, String type, RandomTypes types) {
    record.members.add(new Member(types.newName("part"), record.nextNumber(), type));
  }

  private static void retype(Declaration record, int at, String type) {
    Member old = record.members.get(at);
    record.members.set(at, new Member(old.name(), old.number(), type));
  }
}
