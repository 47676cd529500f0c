package io.roster.node.fleet.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.junit.internal.LocalPartitions;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.proto.fleet.DesiredEntry;
import io.roster.proto.fleet.DesiredStatus;
import io.roster.proto.fleet.FleetFrame;
import io.roster.proto.memory.wire.MemoryDeclaration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a data directory tells a cluster after all of its nodes were stopped. */
class WorkersFileTest {

  private final Path directory;

  WorkersFileTest(@TempDir Path directory) {
    this.directory = directory;
  }

  /** Starts a node with an empty store, lets it work, and stops it. */
  private Census.Report run(Consumer<StoreUser> work) throws StoreException {
    StoreUser user = StoreUser.on("a", new LocalPartitions());
    var file =
        new WorkersFile(directory, new NodeName("a"), (type, _, _) -> type.equals(StoreUser.TYPE));
    var _ = file.update(user.store.census, user.survey(), StoreUser.nextMicros());
    work.accept(user);
    Census.Report last = user.survey();
    var _ = file.update(user.store.census, last, StoreUser.nextMicros());
    file.close();
    return last;
  }

  @Test
  void a_loss_that_nobody_has_accepted_outlasts_the_next_stop() throws StoreException {
    var _ = run(user -> IntStream.range(0, 5).forEach(i -> user.write(StoreUser.id(i), "x")));

    assertThat(run(user -> user.write(StoreUser.id(9), "x")).lostAtStop()).isEqualTo(5);
    assertThat(run(_ -> {}).lostAtStop()).isEqualTo(6);
  }

  @Test
  void an_id_that_an_old_node_without_its_type_has_saved_is_not_declared() throws Exception {
    var frame = FleetFrame.newBuilder();
    frame
        .getUpdateBuilder()
        .addEntries(entry(StoreUser.TYPE, "cart/ada"))
        .addEntries(entry("job", "nightly"));
    Files.write(directory.resolve("workers-a.bin"), frame.build().toByteArray());

    assertThat(run(_ -> {}).declared()).map(MemoryDeclaration::getName).containsExactly("nightly");
  }

  private static DesiredEntry.Builder entry(String type, String name) {
    return DesiredEntry.newBuilder()
        .setName(name)
        .setWorkerType(type)
        .setGeneration(1)
        .setStatus(DesiredStatus.DESIRED_STATUS_STARTED);
  }
}
