package io.roster.core.internal.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import java.util.ArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProcessTableTest {
  @Test
  void a_page_visits_only_the_processes_that_it_returns() {
    var sparse = new ProcessTable<Pid>(new NodeId(new NodeName("a"), 1), 10_000);
    for (int i = 0; i < 10_000; i++) {
      Pid pid = sparse.nextPid();
      sparse.add(pid, pid);
      if (pid.serial() > 5_000 && pid.serial() < 9_000) {
        sparse.remove(pid, pid);
      }
    }
    var visited = new ArrayList<Pid>();

    assertThat(sparse.after(4_998, 3, visited::add))
        .isEqualTo(visited)
        .map(Pid::serial)
        .containsExactly(4_999L, 5_000L, 9_000L);
    assertThat(sparse.after(63, 1, _ -> true)).map(Pid::serial).containsExactly(64L);
    assertThat(sparse.after(10_000, 1, _ -> true)).isEmpty();
  }

  @Test
  void old_processes_are_found_and_removed_beside_many_newer_ones() {
    var table = new ProcessTable<Pid>(new NodeId(new NodeName("a"), 1), Integer.MAX_VALUE);
    var pids = Stream.generate(table::nextPid).limit(140_000).toList();
    pids.forEach(pid -> table.add(pid, pid));

    for (Pid pid : pids) {
      assertThat(table.get(pid.serial())).isSameAs(pid);
      table.remove(pid, pid);
    }

    assertThat(pids).allMatch(pid -> table.get(pid.serial()) == null);
    assertThat(table.size()).isZero();
  }
}
