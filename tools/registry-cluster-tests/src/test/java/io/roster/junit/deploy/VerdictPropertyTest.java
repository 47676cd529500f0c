package io.roster.junit.deploy;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.Next;
import io.roster.junit.deploy.Trial.Finding;
import io.roster.net.codec.internal.layout.TypeChange.Verdict;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.node.internal.deploy.BuildComparison;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The verdict of {@code node --check --against} on two versions of a random type is what the codec
 * does with their values. {@code -Dcodec.seed=S} sets the first seed, and {@code -Dcodec.seeds=N}
 * their number.
 */
@Timeout(600)
class VerdictPropertyTest {

  private static final long FIRST = Long.getLong("codec.seed", 1);
  private static final long SEEDS = Long.getLong("codec.seeds", 50);

  private record Case(long seed, String before, String after, List<Mutation> mutations) {

    static Case of(long seed) {
      var types = new RandomTypes(seed);
      String before = types.source();
      List<Mutation> mutations = Mutation.applySome(types);
      return new Case(seed, before, types.source(), mutations);
    }

    String className() {
      return "Seed" + seed;
    }

    @Override
    public String toString() {
      return "-Dcodec.seed=%d -Dcodec.seeds=1: %s changes%n%sinto%n%s"
          .formatted(seed, mutations, before, after);
    }
  }

  /** Only its stored form matters. */
  record Idle() implements Worker<String, String> {
    @Override
    public String initialState() {
      return "";
    }

    @Override
    public Next<String> handle(String message, String state) {
      return Next.proceed(state);
    }
  }

  @Test
  void the_verdict_is_the_worst_that_the_codec_does(@TempDir Path folder) throws Exception {
    List<Case> cases = LongStream.range(FIRST, FIRST + SEEDS).mapToObj(Case::of).toList();
    var disagreements = new ArrayList<String>();
    try (var first = Build.compile(folder.resolve("v1"), sources(cases, Case::before));
        var second = Build.compile(folder.resolve("v2"), sources(cases, Case::after))) {
      for (Case it : cases) {
        Class<?> old = rootOf(first, it);
        Class<?> now = rootOf(second, it);
        var trial = new Trial(old, now, it.seed());
        for (boolean isState : List.of(true, false)) {
          var checked = BuildComparison.of(setupOf(old, isState), setupOf(now, isState));
          Finding found = isState ? trial.asState() : trial.asMessage();
          Verdict deserved = verdictOf(found, isState);
          int strictness = checked.verdict().compareTo(deserved);
          if (strictness < 0
              || (strictness > 0
                  && !mayBeStricter(it, deserved)
                  && !isInRemovedElement(it, checked))) {
            disagreements.add(
                "%sas a %s: expected %s %s%ngot: %s%n"
                    .formatted(
                        it,
                        isState ? "state" : "message",
                        deserved,
                        found.evidence(),
                        checked.changes()));
          }
        }
      }
    }
    assertThat(disagreements).isEmpty();
  }

  /**
   * Two steps would work for a number in a gap, but old code would drop its values silently if the
   * first step were skipped. The manual allows no change of a type, and the check knows only some
   * that new code can read. In both cases, a value must still fail.
   */
  private static boolean mayBeStricter(Case it, Verdict deserved) {
    var strict = List.of(Mutation.ADD_IN_GAP, Mutation.CHANGE_CONTAINER, Mutation.CHANGE_TYPE);
    return deserved != Verdict.SAFE && it.mutations().stream().anyMatch(strict::contains);
  }

  /**
   * If the new build has removed a collection, it stores no value in its elements. But an old
   * handler may put a record with a value there, and the trial runs no handler.
   */
  private static boolean isInRemovedElement(Case it, BuildComparison.Result checked) {
    return it.mutations().contains(Mutation.REMOVE_WITH_NUMBERS)
        && checked.changes().stream()
            .filter(change -> change.verdict() != Verdict.SAFE)
            .allMatch(change -> change.change().startsWith("added to an element"));
  }

  private static Verdict verdictOf(Finding found, boolean isState) {
    return switch (found.harm()) {
      case NONE -> Verdict.SAFE;
      case OLD_FAILS_ON_NEW_VALUES -> Verdict.SAFE_ONLY_IN_TWO_STEPS;
      case OLD_FAILS -> isState ? Verdict.NO_ROLLBACK : Verdict.BREAKS_CALLS;
      case NEW_FAILS -> Verdict.BREAKS_STORED_DATA;
    };
  }

  private static Map<String, String> sources(List<Case> cases, Function<Case, String> version) {
    return cases.stream().collect(toMap(Case::className, it -> fileOf(it, version.apply(it))));
  }

  private static String fileOf(Case it, String declarations) {
    return """
    import io.roster.net.codec.*;
    import java.math.*;
    import java.net.URI;
    import java.time.*;
    import java.util.*;
    public interface %s { %s }
    """
        .formatted(it.className(), declarations);
  }

  private static Class<?> rootOf(ClassLoader build, Case it) throws ReflectiveOperationException {
    return (Class<?>) build.loadClass(it.className()).getField("ROOT").get(null);
  }

  private static <T> ModuleSetup setupOf(Class<T> root, boolean isState) {
    RosterModule module =
        isState
            ? WorkerType.perId("root", Idle.class, _ -> new Idle())
                .withStoredForm(root, root::cast, String::valueOf)
            : context -> context.message("root", root);
    return ModuleSetup.of(List.of(module));
  }
}
