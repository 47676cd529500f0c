package io.roster.node.fleet.internal;

import com.google.protobuf.ByteString;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.protocol.DesiredTable;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.wire.FleetWire;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Saves the table of desired workers, so that they restart after all nodes were stopped. */
final class DesiredFile {
  private static final Logger LOG = LoggerFactory.getLogger(DesiredFile.class);
  private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

  private final Path file;
  private final FleetContext fleet;
  private final DesiredTable table;
  private final AtomicBoolean isDirty = new AtomicBoolean();
  private List<Long> savedSums = List.of();
  private long savedNanos;

  DesiredFile(Path directory, FleetContext fleet) {
    this.file = directory.resolve("workers-" + fleet.self + ".bin");
    this.fleet = fleet;
    this.table = fleet.table;
  }

  /** Loads started workers as RESTORED. If the cluster is still up, its STARTED entries win. */
  void load() {
    if (!Files.exists(file)) {
      return;
    }
    try {
      var content = FleetWire.decode(ByteString.copyFrom(Files.readAllBytes(file)));
      if (!(content instanceof FleetMessage.Update(var entries))) {
        throw new WireException(content.getClass().getSimpleName());
      }
      for (DesiredWorker entry : entries) {
        var restored = entry.status() == Status.STARTED ? entry.with(Status.RESTORED) : entry;
        table.join(restored, System.currentTimeMillis());
      }
      LOG.info(
          "read {} workers from {}: those that no other node knows start without their state",
          table.desired().size(),
          file);
    } catch (IOException | WireException e) {
      LOG.warn("{}: expected a table of workers, got: {}", file, e.toString());
    }
  }

  /** Saves in the background, at most once a second. Confined to the fleet's part. */
  void saveIfChanged(long nowNanos) {
    List<Long> sums = table.sums();
    if (savedSums.isEmpty()
        || (!sums.equals(savedSums) && nowNanos - savedNanos >= INTERVAL_NANOS)) {
      savedSums = sums;
      savedNanos = nowNanos;
      isDirty.set(true);
      Thread.ofVirtual().name("workers-file").start(this::save);
    }
  }

  void close() {
    isDirty.set(true);
    save();
  }

  /** Replaces the file atomically, so a power failure leaves the old or the new version. */
  private synchronized void save() {
    if (!isDirty.getAndSet(false)) {
      return;
    }
    // A worker with an id needs no entry to start again, and there can be very many.
    var entries = table.all().stream().filter(entry -> !fleet.isPerId(entry)).toList();
    try {
      // Only the owner can read a temporary file. Arguments may be confidential.
      Path next = Files.createTempFile(file.toAbsolutePath().getParent(), "workers-", ".next");
      try (var out = new FileOutputStream(next.toFile())) {
        FleetWire.encode(new FleetMessage.Update(entries)).writeTo(out);
        out.getChannel().force(true);
      }
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      LOG.warn("cannot write {}: {}", file, e.toString());
    }
  }
}
