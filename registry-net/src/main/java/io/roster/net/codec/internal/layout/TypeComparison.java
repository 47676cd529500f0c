package io.roster.net.codec.internal.layout;

import static java.util.stream.Collectors.toSet;

import com.google.common.reflect.TypeToken;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.internal.AliasEntry;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.layout.TypeChange.Verdict;
import io.roster.net.codec.internal.type.AliasTable;
import io.roster.net.codec.internal.type.ReplyTypes;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Collects the changes between the types of two builds, and between the replies that those declare.
 * It runs no code of the application. Not thread-safe.
 */
public final class TypeComparison {

  private final AliasTable old;
  private final AliasTable current;
  private final Set<TypeChange> changes = new LinkedHashSet<>();
  private final Set<String> unchecked = new LinkedHashSet<>();

  /** A reply can have a {@code ReplyTo} of its own type. */
  private final Set<List<Object>> replies = new HashSet<>();

  public TypeComparison(MessageTypes before, MessageTypes now) {
    old = before.unwrap(AliasTable.class);
    current = now.unwrap(AliasTable.class);
  }

  public List<TypeChange> changes() {
    return List.copyOf(changes);
  }

  /** The parts of the compared types whose changes cannot be seen. */
  public List<String> unchecked() {
    return List.copyOf(unchecked);
  }

  public void add(TypeChange change) {
    changes.add(change);
  }

  /** For a type that its reader knows. Throws if it cannot be encoded. */
  public void compare(String subject, TypeUse use, Type before, Type now) {
    compare(subject, use, old.newBody(before), current.newBody(now), Set.of());
  }

  /** For two versions of a worker type's state, each with the class of its messages. */
  public void compareStates(
      String subject, Type before, Class<?> oldMessages, Type now, Class<?> messages) {
    Set<Class<?>> received =
        Stream.of(old.find(oldMessages), current.find(messages))
            .filter(Objects::nonNull)
            .flatMap(it -> new LayoutPlaces(it.body()).records())
            .collect(toSet());
    compare(subject, TypeUse.STATE, old.newBody(before), current.newBody(now), received);
  }

  /** For two classes that are registered under the same alias. */
  public void compareMessages(String subject, Class<?> before, Class<?> now) {
    compare(
        subject,
        TypeUse.MESSAGE,
        Objects.requireNonNull(old.find(before)).body(),
        Objects.requireNonNull(current.find(now)).body(),
        Set.of());
  }

  private void compare(
      String subject, TypeUse use, MessageBody before, MessageBody now, Set<Class<?>> received) {
    var found = new LayoutChanges(use, before, now, received);
    changes.addAll(found.changesOf(subject));
    StateLayout layout = LayoutBuilder.layoutOf(now);
    if (has(layout, BuiltInType.PROTOBUF_MESSAGE)) {
      unchecked.add(subject + ": the fields of protobuf messages");
    }
    if (use == TypeUse.STATE && has(layout, BuiltInType.OBJECT)) {
      unchecked.add(subject + ": values that are declared as Object");
    }
    if (use.isSent()) {
      found
          .components()
          .forEach(it -> findReplies(it.where(), it.before(), it.now(), !it.isHidden()));
    }
  }

  private static boolean has(StateLayout layout, BuiltInType type) {
    return layout.root() == type || layout.hasType(type::equals);
  }

  /** {@code isDeclared} tells whether the caller finds the handle: see {@code ReplyHandles}. */
  private void findReplies(String where, Type before, Type now, boolean isDeclared) {
    List<Type> olds = partsOf(before);
    List<Type> parts = partsOf(now);
    for (int i = 0; i < Math.min(olds.size(), parts.size()); i++) {
      if (rawOf(before) == ReplyTo.class && rawOf(now) == ReplyTo.class) {
        compareReplies("reply to " + where, olds.get(i), parts.get(i), isDeclared);
      } else {
        findReplies(where, olds.get(i), parts.get(i), isDeclared && rawOf(now) == Optional.class);
      }
    }
  }

  /** A reply and each of its type arguments travel with an alias, as in {@code DeclaredReply}. */
  private void compareReplies(String subject, Type before, Type now, boolean isDeclared) {
    if (!replies.add(List.of(subject, before, now))) {
      return;
    }
    Optional<AliasEntry> was = Optional.ofNullable(old.find(rawOf(before)));
    Optional<AliasEntry> is = Optional.ofNullable(current.find(rawOf(now)));
    boolean isStructured = ReplyTypes.isMessage(rawOf(before)) && ReplyTypes.isMessage(rawOf(now));
    if (isStructured && was.isPresent() && is.isPresent()) {
      // The entry of a variant is that of its sealed interface.
      compare(subject, TypeUse.CALL, rawOf(before), rawOf(now));
      if (!isDeclared && !was.get().alias().equals(is.get().alias())) {
        breaksCalls(
            subject,
            "its alias changed from %s to %s, and its ReplyTo is in a collection"
                .formatted(was.get().alias(), is.get().alias()),
            "keep the old name in @WireName");
      }
    } else if (!isSameKind(before, now, was, is)) {
      breaksCalls(
          subject,
          "changed from %s to %s"
              .formatted(rawOf(before).getSimpleName(), rawOf(now).getSimpleName()),
          "keep the type, or " + TypeUse.CALL.lastResort());
      return;
    }
    List<Type> olds = partsOf(before);
    List<Type> parts = partsOf(now);
    for (int i = 0; i < Math.min(olds.size(), parts.size()); i++) {
      compareReplies(subject, olds.get(i), parts.get(i), isDeclared);
    }
  }

  /** For a reply that is built in, has the user's codec, is an array or cannot be encoded. */
  private static boolean isSameKind(
      Type before, Type now, Optional<AliasEntry> was, Optional<AliasEntry> is) {
    if (!partsOf(before).isEmpty() && rawOf(before).isArray() && rawOf(now).isArray()) {
      return !partsOf(now).isEmpty();
    }
    return was.map(AliasEntry::alias).equals(is.map(AliasEntry::alias));
  }

  private void breaksCalls(String subject, String change, String remedy) {
    changes.add(new TypeChange(Verdict.BREAKS_CALLS, subject, "", change, remedy));
  }

  private static Class<?> rawOf(Type type) {
    return TypeToken.of(type).getRawType();
  }

  private static List<Type> partsOf(Type type) {
    return ReplyTypes.arguments(type);
  }
}
