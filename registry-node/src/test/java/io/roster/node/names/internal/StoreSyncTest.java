package io.roster.node.names.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Resolver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreSyncTest {

  private static final NodeId SELF = new NodeId(new NodeName("a"), 1);

  private final NameTable table = new NameTable(SELF, Resolver.KEEP_OLDER, 0);
  private final Queue<NamesEffect.Submit> submitted = new ArrayDeque<>();

  private void handle(NamesInput input) {
    for (NamesEffect effect : table.handle(input, 0)) {
      if (effect instanceof NamesEffect.Submit it) {
        submitted.add(it);
      }
    }
  }

  /** Returns the number of operations. */
  private int answerAll() {
    int count = 0;
    for (; !submitted.isEmpty(); count++) {
      NamesEffect.Submit next = submitted.remove();
      StoreAnswer answer =
          next.operation() instanceof StoreOperation.Take it
              ? new StoreAnswer.Granted(it.candidate())
              : new StoreAnswer.Released();
      handle(new NamesInput.Stored(next.ticket(), answer));
    }
    return count;
  }

  private Pid register(int names) {
    var pid = new Pid(SELF, 1);
    for (int i = 1; i <= names; i++) {
      handle(
          new NamesInput.Register(
              i, new ProcessName("n" + i), pid, Map.of(), new NamesInput.Mode.Unique(), 0, 1));
    }
    assertThat(answerAll()).isEqualTo(names);
    return pid;
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 30"})
  void releases_wait_for_the_backlog_of_exits_but_not_for_ever(boolean stays, int seconds) {
    Pid pid = register(10);
    table.followExitBacklog(() -> true);

    handle(new NamesInput.Exited(pid));

    assertThat(table.table().count("")).isZero();
    assertThat(submitted).isEmpty();
    table.followExitBacklog(() -> stays);
    assertThat(table.tick(Duration.ofSeconds(seconds).toNanos()))
        .filteredOn(NamesEffect.Submit.class::isInstance)
        .hasSize(10);
  }

  @Test
  void few_releases_of_a_mass_exit_are_in_the_store_at_once_and_all_reach_it() {
    int names = 5_000;

    handle(new NamesInput.Exited(register(names)));

    assertThat(submitted).hasSizeBetween(1, 1_000);
    assertThat(answerAll()).isEqualTo(names);
  }
}
