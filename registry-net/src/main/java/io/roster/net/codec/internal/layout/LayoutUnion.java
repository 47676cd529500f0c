package io.roster.net.codec.internal.layout;

import static java.util.Objects.requireNonNull;

import io.roster.net.codec.internal.layout.StateLayout.Content;
import io.roster.net.codec.internal.layout.StateLayout.Definition;
import io.roster.net.codec.internal.layout.StateLayout.Kind;
import io.roster.net.codec.internal.layout.StateLayout.Member;
import io.roster.net.codec.internal.layout.StateLayout.Reference;
import io.roster.net.codec.internal.layout.StateLayout.Target;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Adds the unknown components of a stored layout to the current one. Code that later gives their
 * numbers to components of other types is then refused, and does not misread the kept values.
 */
final class LayoutUnion {

  /** The definitions of one place in both layouts. At most one is null. */
  private record Pair(@Nullable Definition before, @Nullable Definition now) {}

  private final StateLayout stored;
  private final StateLayout current;
  private final List<Pair> pairs = new ArrayList<>();
  private final Map<Pair, Reference> references = new HashMap<>();
  private boolean hasNewComponents;

  private LayoutUnion(StateLayout stored, StateLayout current) {
    this.stored = stored;
    this.current = current;
  }

  /**
   * @param hasNewComponents whether the current layout has one that the stored layout lacks
   * @param splitsAClass whether the stored layout has different types where the current one has the
   *     same, so that a value may mean something else in another place
   */
  record Result(StateLayout layout, boolean hasNewComponents, boolean splitsAClass) {}

  static Result of(StateLayout stored, StateLayout current) {
    var union = new LayoutUnion(stored, current);
    Target root = union.known(stored.root(), current.root());
    var definitions = new ArrayList<Definition>();
    while (definitions.size() < union.pairs.size()) {
      definitions.add(union.join(union.pairs.get(definitions.size())));
    }
    List<Definition> matched =
        union.pairs.stream()
            .filter(it -> it.before() != null)
            .map(Pair::now)
            .filter(Objects::nonNull)
            .toList();
    return new Result(
        new StateLayout(root, definitions),
        union.hasNewComponents,
        Set.copyOf(matched).size() < matched.size());
  }

  private Target known(@Nullable Target before, Target now) {
    return now instanceof Reference
        ? refer(new Pair(definition(stored, before), definition(current, now)))
        : now;
  }

  private Target unknown(Target before) {
    return before instanceof Reference ? refer(new Pair(definition(stored, before), null)) : before;
  }

  private static @Nullable Definition definition(StateLayout layout, @Nullable Target type) {
    return type instanceof Reference(int index) ? layout.definitions().get(index) : null;
  }

  private Reference refer(Pair pair) {
    return references.computeIfAbsent(
        pair,
        absent -> {
          pairs.add(pair);
          return new Reference(pairs.size() - 1);
        });
  }

  private Definition join(Pair pair) {
    Definition before = pair.before();
    Definition now = pair.now();
    List<Member> olds = before == null ? List.of() : before.members();
    Kind kind = now == null ? requireNonNull(before).kind() : now.kind();
    var members = new ArrayList<Member>();
    for (Member member : now == null ? List.<Member>of() : now.members()) {
      Target old =
          olds.stream()
              .filter(
                  it ->
                      kind == Kind.SEALED
                          ? it.hash() == member.hash()
                          : it.number() == member.number())
              .map(it -> it.content().type())
              .findFirst()
              .orElse(null);
      hasNewComponents |= old == null;
      members.add(retyped(member, known(old, member.content().type())));
    }
    int knownCount = members.size();
    int numberMax = members.isEmpty() ? 0 : members.getLast().number();
    if (now == null || (before != null && before.kind().hasFields() && kind.hasFields())) {
      olds.stream()
          .filter(old -> old.number() > numberMax)
          .forEach(old -> members.add(retyped(old, unknown(old.content().type()))));
    }
    boolean isExtended = now != null && members.size() > knownCount;
    return new Definition(isExtended ? Kind.NUMBERED_RECORD : kind, "", members);
  }

  private static Member retyped(Member member, Target type) {
    return new Member(
        member.number(), "", member.hash(), new Content(member.content().presence(), type));
  }
}
