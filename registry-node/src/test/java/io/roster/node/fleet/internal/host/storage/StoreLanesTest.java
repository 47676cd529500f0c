package io.roster.node.fleet.internal.host.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.core.machine.Part;
import io.roster.core.process.ProcessSystem;
import io.roster.junit.internal.InMemoryDatabase;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StoreClient;
import io.roster.node.fleet.internal.store.StoreException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The test runs the threads of the lanes, so one that it leaves alone is a slow call. */
class StoreLanesTest {
  @AutoClose
  private final ProcessSystem system =
      ProcessSystem.builder(new NodeId(new NodeName("a"), 1)).build();

  private final Map<String, Queue<Runnable>> threads = new HashMap<>();
  private final StoreLanes lanes =
      new StoreLanes(
          new InMemoryDatabase("id", 1),
          Part.start(system, "workers"),
          name -> tasksOf(name)::add,
          () -> {},
          () -> false,
          new NodeMeters("a"));
  private final List<String> answered = new ArrayList<>();

  @Test
  void a_small_write_passes_large_ones_which_go_in_batches_of_4_mib() {
    commit("huge", 5 << 20);
    commit("large", 3 << 20);
    commit("medium", 1 << 20);
    commit("small", 100);

    tasksOf("commit").remove().run();
    assertThat(answered).containsExactly("small");

    tasksOf("commit-large").remove().run();
    assertThat(answered).containsExactly("small", "huge");

    tasksOf("commit-large").remove().run();
    assertThat(answered).containsExactly("small", "huge", "large", "medium");
  }

  private Queue<Runnable> tasksOf(String lane) {
    return threads.computeIfAbsent(lane, _ -> new ArrayDeque<>());
  }

  private void commit(String name, int bytes) {
    lanes.commit(
        new Change(
            Ownership.unopened(new ShardId("type", 0)),
            new ProcessName(name),
            Change.Kind.PUT,
            0,
            ByteString.copyFrom(new byte[bytes]),
            List.of()),
        new StoreClient.Reply<>() {
          @Override
          public void onResult(Change.Result result) {
            answered.add(name);
          }

          @Override
          public void onFailure(StoreException failure) {
            throw new AssertionError(failure);
          }
        });
  }
}
