package io.roster.node.internal.deploy;

import static io.roster.net.codec.internal.layout.TypeChange.Verdict.BREAKS_CALLS;
import static io.roster.net.codec.internal.layout.TypeChange.Verdict.BREAKS_STORED_DATA;
import static io.roster.net.codec.internal.layout.TypeChange.Verdict.NO_ROLLBACK;
import static io.roster.net.codec.internal.layout.TypeChange.Verdict.SAFE;

import io.roster.net.codec.internal.layout.TypeChange;
import io.roster.net.codec.internal.layout.TypeChange.Verdict;
import io.roster.net.codec.internal.layout.TypeComparison;
import io.roster.net.codec.internal.layout.TypeUse;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.worker.JobType;
import io.roster.worker.WorkerType;
import io.roster.worker.internal.Traits;
import java.lang.reflect.Type;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** Pairs what the modules of two builds have registered, and judges each difference. */
public final class BuildComparison {

  /**
   * @param changes the worst come first
   * @param unchecked the parts of types whose changes cannot be seen
   */
  public record Result(List<TypeChange> changes, List<String> unchecked) {

    /** That of the worst change. */
    public Verdict verdict() {
      return changes.isEmpty() ? SAFE : changes.getFirst().verdict();
    }
  }

  /** The registrations of one build, by alias. */
  private record Registered(
      Map<String, WorkerType<?, ?, ?>> workers,
      Map<String, JobType<?, ?>> jobs,
      Map<String, Class<?>> messages,
      Map<String, Class<?>> payloads) {

    static Registered of(ModuleSetup setup) {
      return new Registered(
          index(setup.workerTypes(), WorkerType::alias),
          index(setup.jobTypes(), JobType::toString),
          new TreeMap<>(setup.messageClasses()),
          new TreeMap<>(setup.payloads()));
    }

    private static <T> Map<String, T> index(List<T> types, Function<T, String> alias) {
      var index = new TreeMap<String, T>();
      types.forEach(type -> index.putIfAbsent(alias.apply(type), type));
      return index;
    }

    /** The alias under which the values of a class travel. Empty for a built-in type. */
    Optional<String> aliasOf(Class<?> type) {
      return aliasWhere(type::equals).or(() -> aliasWhere(it -> it.isAssignableFrom(type)));
    }

    Optional<String> aliasWhere(Predicate<Class<?>> test) {
      return messages.entrySet().stream()
          .filter(it -> test.test(it.getValue()))
          .map(Map.Entry::getKey)
          .findFirst();
    }
  }

  private final Registered old;
  private final Registered current;
  private final TypeComparison types;

  private BuildComparison(ModuleSetup before, ModuleSetup now) {
    old = Registered.of(before);
    current = Registered.of(now);
    types = new TypeComparison(before.messageTypes(), now.messageTypes());
  }

  /**
   * Runs no code of the application.
   *
   * @throws IllegalArgumentException if a type that both builds have cannot be encoded
   */
  public static Result of(ModuleSetup before, ModuleSetup now) {
    var comparison = new BuildComparison(before, now);
    comparison.compareWorkers();
    comparison.compareMessages();
    comparison.compareJobs();
    comparison.comparePayloads();
    return new Result(
        comparison.types.changes().stream()
            .sorted(Comparator.comparing(TypeChange::verdict).reversed())
            .toList(),
        comparison.types.unchecked());
  }

  private void add(Verdict verdict, String subject, String change, String remedy) {
    types.add(new TypeChange(verdict, subject, "", change, remedy));
  }

  private static List<String> added(Map<String, ?> before, Map<String, ?> now) {
    Set<String> known = before.keySet();
    return now.keySet().stream().filter(alias -> !known.contains(alias)).toList();
  }

  private void compareWorkers() {
    added(old.workers, current.workers).forEach(it -> add(SAFE, "worker type " + it, "added", ""));
    old.workers.forEach(
        (alias, before) -> {
          WorkerType<?, ?, ?> now = current.workers.get(alias);
          if (now == null) {
            add(
                BREAKS_STORED_DATA,
                before.toString(),
                "removed, or its alias changed, so no node runs its stored workers",
                "keep the type under this alias until its workers are deleted");
          } else {
            compareWorker(before, now);
          }
        });
  }

  private void compareWorker(WorkerType<?, ?, ?> before, WorkerType<?, ?, ?> now) {
    String beside = "add a new worker type beside the old one";
    if (before.isPerId() != now.isPerId()) {
      add(BREAKS_STORED_DATA, now.toString(), "changed between perId and of", beside);
    }
    Optional<String> was = old.aliasOf(before.messages());
    Optional<String> is = current.aliasOf(now.messages());
    if (!was.equals(is) || (was.isEmpty() && before.messages() != now.messages())) {
      add(
          BREAKS_STORED_DATA,
          now.toString(),
          "its messages changed from %s to %s"
              .formatted(
                  was.orElse(before.messages().getSimpleName()),
                  is.orElse(now.messages().getSimpleName())),
          was.map(it -> "register them with context.message as " + it + ", or ").orElse("")
              + beside);
    }
    types.compare("arguments of " + now.alias(), TypeUse.STORED, before.args(), now.args());
    if (before.isMovable() && now.isMovable()) {
      compareStates("state of " + now.alias(), before, now);
    } else if (before.isMovable()) {
      add(BREAKS_STORED_DATA, now.toString(), "no longer stores its state", beside);
    }
  }

  private void compareStates(String subject, WorkerType<?, ?, ?> before, WorkerType<?, ?, ?> now) {
    int from = before.traits().version();
    int to = now.traits().version();
    if (to < from) {
      add(
          BREAKS_STORED_DATA,
          subject,
          "version lowered from %d to %d".formatted(from, to),
          "deploy this code as version %d, with migrations".formatted(from + 1));
      return;
    }
    var stored = new TreeMap<Integer, Type>();
    before.traits().migrations().forEach((version, it) -> stored.put(version, it.form()));
    if (to == from) {
      types.compareStates(
          subject, before.form().type(), before.messages(), now.form().type(), now.messages());
    } else {
      stored.put(from, before.form().type());
      add(
          NO_ROLLBACK,
          subject,
          "version raised from %d to %d".formatted(from, to),
          "to go back, deploy the old logic as version %d, with migrations".formatted(to + 1));
    }
    stored.forEach(
        (version, form) -> {
          Traits.Migration<?> migration = now.traits().migrations().get(version);
          if (migration == null) {
            add(
                BREAKS_STORED_DATA,
                subject,
                "has no migration from version " + version,
                "add withMigration(%d, ...), unless no state of that version is stored"
                    .formatted(version));
          } else {
            types.compare(
                subject + ", version " + version, TypeUse.MIGRATED_STATE, form, migration.form());
          }
        });
  }

  private void compareMessages() {
    List<String> added = added(old.messages, current.messages);
    added.forEach(this::addedMessage);
    old.messages.forEach(
        (alias, before) -> {
          Class<?> now = current.messages.get(alias);
          if (now != null) {
            types.compareMessages("message " + alias, before, now);
          } else if (!old.workers.containsKey(alias)) {
            Optional<String> next = current.aliasWhere(it -> it.getName().equals(before.getName()));
            add(
                BREAKS_STORED_DATA,
                "message " + alias,
                next.map(it -> "its alias changed to " + it).orElse("removed"),
                "keep it under this alias until no node sends it and nothing stored has it");
          }
        });
  }

  private void addedMessage(String alias) {
    Class<?> type = current.messages.get(alias);
    boolean isRenamed =
        old.aliasWhere(it -> type != null && it.getName().equals(type.getName())).isPresent();
    Optional<String> parent =
        current
            .aliasWhere(
                it -> type != null && it != type && it.isSealed() && it.isAssignableFrom(type))
            .filter(old.messages::containsKey);
    if (parent.isPresent()) {
      add(
          BREAKS_CALLS,
          "message " + alias,
          "added for a variant of %s, so the old build gets an alias that it does not know"
              .formatted(parent.get()),
          "do not register the variant by itself");
    } else if (!isRenamed && !current.workers.containsKey(alias)) {
      add(SAFE, "message " + alias, "added", "");
    }
  }

  private void compareJobs() {
    added(old.jobs, current.jobs).forEach(it -> add(SAFE, it, "added", ""));
    old.jobs.forEach(
        (name, before) -> {
          JobType<?, ?> now = current.jobs.get(name);
          if (now == null) {
            add(
                BREAKS_STORED_DATA,
                name,
                "removed, or its alias changed, so no node runs its stored jobs",
                "keep the type under this alias until its jobs are done");
            return;
          }
          types.compare("input of " + name, TypeUse.STORED, before.input(), now.input());
          Optional<String> alias = old.aliasOf(before.messages());
          if (alias.isEmpty() || !alias.equals(current.aliasOf(now.messages()))) {
            types.compare("result of " + name, TypeUse.MESSAGE, before.messages(), now.messages());
          }
        });
  }

  private void comparePayloads() {
    added(old.payloads, current.payloads).forEach(it -> add(SAFE, it, "added", ""));
    old.payloads.forEach(
        (subject, before) -> {
          Class<?> now = current.payloads.get(subject);
          if (now == null) {
            add(BREAKS_CALLS, subject, "removed", "keep it until no node uses it");
          } else if (before != Void.class && now != Void.class) {
            types.compare(subject, TypeUse.CALL, before, now);
          } else if (before != now) {
            add(BREAKS_CALLS, subject, "changed from or to Void", "add one with a new name");
          }
        });
  }
}
