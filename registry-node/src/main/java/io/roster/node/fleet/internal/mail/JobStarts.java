package io.roster.node.fleet.internal.mail;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits how many jobs of each type one outbox creates at a time. Each is a new worker with a write
 * of its own, so a burst would delay all other workers of the cluster. Not thread-safe.
 */
final class JobStarts {

  static final int OPEN_MAX = 128;

  private static final class Type {
    final Set<Addressee> open = new HashSet<>();
    final Queue<Addressee> waiting = new ArrayDeque<>();
  }

  private final Map<String, Type> types = new HashMap<>(0);

  /** Returns whether this new receiver has to wait until it is {@linkplain #admit admitted}. */
  boolean holdsBack(Addressee to) {
    String type = typeOf(to);
    return !type.isEmpty() && types.computeIfAbsent(type, _ -> new Type()).waiting.add(to);
  }

  void admit(Consumer<Addressee> send) {
    for (Type type : types.values()) {
      while (type.open.size() < OPEN_MAX && !type.waiting.isEmpty()) {
        Addressee next = type.waiting.remove();
        type.open.add(next);
        send.accept(next);
      }
    }
  }

  /** Returns whether there is room for enough others to be worth a write. */
  boolean onDone(Addressee to) {
    Type type = types.isEmpty() ? null : types.get(typeOf(to));
    return type != null
        && type.open.remove(to)
        && type.open.size() <= OPEN_MAX / 2
        && !type.waiting.isEmpty();
  }

  /** Empty unless the receiver is a job. */
  private static String typeOf(Addressee to) {
    return to.worker().startsWith("job.") && to.declaredType().isEmpty()
        ? to.worker().substring(0, to.worker().indexOf('/'))
        : "";
  }
}
