package io.roster.core.internal.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ProcessTableTest {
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
