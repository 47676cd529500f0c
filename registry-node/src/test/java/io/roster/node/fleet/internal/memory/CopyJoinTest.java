package io.roster.node.fleet.internal.memory;

import static io.roster.node.fleet.internal.memory.StoreUser.id;
import static io.roster.node.fleet.internal.memory.StoreUser.nextMicros;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.junit.internal.LocalPartitions;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Change.Kind;
import io.roster.node.fleet.internal.store.Change.Result;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.proto.memory.wire.MemoryCommand;
import io.roster.proto.memory.wire.MemoryValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CopyJoinTest {

  private static final ProcessName CART = id(1);
  private static final ProcessName JOB = new ProcessName("job");

  private final LocalPartitions ours = new LocalPartitions();
  private final StoreUser a = StoreUser.on("a", ours);

  private record Side(LocalPartitions partitions, StoreUser user) {}

  private static Side split(LocalPartitions from, String node) {
    LocalPartitions partitions = from.split();
    return new Side(partitions, StoreUser.on(node, partitions));
  }

  private void heal(Side other) {
    ours.join(other.partitions, new NodeName("c"), nextMicros());
  }

  @Test
  void a_side_that_has_only_read_changes_nothing() {
    a.write(CART, "one");
    Side c = split(ours, "c");
    assertThat(c.user.read(CART)).containsExactly("one");
    a.write(CART, "two");
    Change next = a.change(CART, Kind.PUT, "three");

    heal(c);

    assertThat(a.commit(next)).isEqualTo(Result.COMMITTED);
    assertThat(a.read(CART)).containsExactly("three");
  }

  @Test
  void a_write_of_only_the_other_side_wins_and_ends_both_ownerships() {
    a.write(CART, "one");
    Side c = split(ours, "c");
    c.user.write(CART, "two");
    var ownerships =
        List.of(a.change(CART, Kind.CONFIRM, ""), c.user.change(CART, Kind.CONFIRM, ""));

    heal(c);

    assertThat(ownerships).map(a::commit).containsOnly(Result.FENCED);
    assertThat(a.read(CART)).containsExactly("two");
  }

  @Test
  void concurrent_writes_are_both_kept_even_if_they_are_equal() throws StoreException {
    Side c = split(ours, "c");
    a.write(CART, "paid");
    c.user.write(CART, "paid");

    heal(c);

    assertThat(a.read(CART)).containsExactly("paid", "paid");
    Kept.Summary kept = a.store.kept(10).getFirst();
    assertThat(kept.node()).isEqualTo(new NodeName("c"));
    assertThat(a.store.discard(CART, kept.id())).isTrue();
    heal(c);
    assertThat(a.read(CART)).as("after a repeated join").containsExactly("paid");
  }

  @Test
  void a_deletion_stays_unless_the_other_side_has_written() {
    IntStream.rangeClosed(1, 3).forEach(i -> a.write(id(i), "one"));
    Side c = split(ours, "c");
    a.delete(id(1));
    c.user.delete(id(2));
    a.delete(id(3));
    c.user.write(id(3), "two");

    heal(c);

    assertThat(List.of(id(1), id(2), id(3)))
        .map(a::read)
        .containsExactly(List.of(), List.of(), List.of("two"));
  }

  @Test
  void a_declared_worker_that_one_side_has_replaced_has_nothing_of_the_old_one() {
    a.declare(JOB, "old");
    a.write(JOB, "one");
    Side c = split(ours, "c");
    a.write(JOB, "two");
    c.user.delete(JOB);
    c.user.declare(JOB, "new");
    c.user.write(JOB, "fresh");

    heal(c);

    assertThat(a.read(JOB)).containsExactly("fresh");
    assertThat(a.load(JOB).args().toStringUtf8()).isEqualTo("new");
  }

  @Test
  void a_write_that_a_former_primary_has_taken_too_is_no_conflict() {
    a.write(CART, "one");
    Change write = a.change(CART, Kind.PUT, "two");
    Side paused = split(ours, "c");
    paused.user.commit(write);
    a.commit(write.repeated());
    a.write(CART, "three");

    heal(paused);

    assertThat(a.read(CART)).containsExactly("three");
  }

  @Test
  void a_row_that_a_side_without_its_partition_has_restored_is_no_conflict() {
    a.write(id(1), "one");
    a.write(id(2), "one");
    var running = List.of(a.change(id(1), Kind.CONFIRM, ""), a.change(id(2), Kind.PUT, "two"));
    Side c = split(ours, "c");
    c.partitions.lose(_ -> true);
    assertThat(running).map(c.user::commit).containsOnly(Result.COMMITTED);
    a.write(id(1), "two");

    heal(c);

    assertThat(List.of(id(1), id(2))).map(a::read).containsOnly(List.of("two"));
    assertThat(a.survey().lost()).isZero();
  }

  @Test
  void a_deletion_on_a_side_without_the_partition_stays() {
    a.write(CART, "one");
    Change running = a.change(CART, Kind.DELETE, "");
    Side c = split(ours, "c");
    c.partitions.lose(_ -> true);
    assertThat(c.user.commit(running)).isEqualTo(Result.COMMITTED);

    heal(c);

    assertThat(a.read(CART)).isEmpty();
  }

  @Test
  void a_store_that_was_founded_later_deletes_no_restored_row() {
    a.write(CART, "one");
    Change running = a.change(CART, Kind.CONFIRM, "");
    ours.lose(_ -> true);
    a.commit(running);
    var alone = new LocalPartitions();

    heal(new Side(alone, StoreUser.on("c", alone)));

    assertThat(a.read(CART)).containsExactly("one");
  }

  @Test
  void a_repeated_join_reaches_a_backup_that_has_missed_the_first() {
    var theirs = new PartitionCopy(() -> 1);
    var row = MemoryValue.newBuilder().setKey(CART.value()).setWriter(1).setSeq(1);
    theirs.apply(List.of(Facts.put(row.setState(ByteString.copyFromUtf8("one")))));
    var primary = new PartitionCopy(() -> 2);
    MemoryCommand join = theirs.toJoin(new NodeName("c"));
    var _ = primary.execute(List.of(join), 1);

    var backup = new PartitionCopy(() -> 3);
    backup.apply(primary.execute(List.of(join.toBuilder().setAgain(true).build()), 2).facts());

    assertThat(backup.snapshot()).isEqualTo(primary.snapshot()).contains(Facts.put(row));
  }

  @Test
  void a_store_that_was_founded_later_does_not_hide_a_loss() {
    a.write(CART, "one");
    ours.lose(_ -> true);
    a.survey();
    var alone = new LocalPartitions();

    heal(new Side(alone, StoreUser.on("c", alone)));

    assertThat(a.load(CART).isLost()).isTrue();
  }

  /** A state lists its writes. A write continues the row and all kept states. */
  @Test
  void after_any_splits_each_write_is_there_and_no_state_is_the_ancestor_of_another() {
    for (int seed = 0; seed < 100; seed++) {
      var random = new SplittableRandom(seed);
      var first = new LocalPartitions();
      var sides = new ArrayList<>(List.of(new Side(first, StoreUser.on("n", first))));
      var written = new HashSet<String>();
      for (int step = 0; step < 40 || sides.size() > 1; step++) {
        Side side = sides.get(random.nextInt(sides.size()));
        int action = step < 40 ? random.nextInt(6) : 0;
        if (action == 0 && sides.size() > 1) {
          sides.remove(side);
          Side into = sides.get(random.nextInt(sides.size()));
          into.partitions.join(side.partitions, new NodeName("n"), nextMicros());
        } else if (action == 1) {
          sides.add(split(side.partitions, "n" + step));
        } else {
          var writes = new TreeSet<>(Set.of("w" + step));
          writesOf(side.user).forEach(writes::addAll);
          side.user.write(CART, String.join(" ", writes));
          written.add("w" + step);
        }
      }

      List<Set<String>> states = writesOf(sides.getFirst().user);
      assertThat(states.stream().flatMap(Set::stream))
          .as("seed %d", seed)
          .hasSameElementsAs(written);
      for (Set<String> state : states) {
        assertThat(states).as("seed %d", seed).filteredOn(it -> it.containsAll(state)).hasSize(1);
      }
    }
  }

  private static List<Set<String>> writesOf(StoreUser user) {
    return user.read(CART).stream()
        .map(it -> Set.copyOf(Splitter.on(' ').splitToList(it)))
        .toList();
  }
}
