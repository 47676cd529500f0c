package io.roster.node.fleet.internal;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.protocol.DesiredTable;
import io.roster.node.fleet.internal.protocol.DesiredWorker;
import io.roster.node.fleet.internal.protocol.DesiredWorker.Status;
import io.roster.node.fleet.internal.protocol.FleetMessage;
import io.roster.node.fleet.internal.wire.FleetWire;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's table of wishes in its data directory, so that workers start again after all nodes
 * were stopped. {@link #keep} and {@link #read} are confined to the fleet's thread.
 */
final class DesiredFile {

  private static final Logger LOG = LoggerFactory.getLogger(DesiredFile.class);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Path file;

  /** The newest table that is not written yet. */
  private final AtomicReference<@Nullable Collection<DesiredWorker>> next = new AtomicReference<>();

  /** Held while the file is written. */
  private final ReentrantLock writing = new ReentrantLock();

  /** The sums of the table that was written last. */
  private List<Long> written = List.of();

  private long writtenNanos;

  DesiredFile(Path directory, NodeName node) {
    file = directory.resolve("workers-" + node + ".bin");
  }

  /**
   * The wishes of the last run. The state of the workers is gone if all nodes were stopped, and
   * otherwise another node has the wish in a later status, which stands.
   */
  List<DesiredWorker> read() {
    if (!Files.exists(file)) {
      return List.of();
    }
    try {
      var frame = FleetWire.decode(ByteString.copyFrom(Files.readAllBytes(file)));
      if (frame
          instanceof FleetWire.Said.OfWishes(FleetMessage.Wishes(List<DesiredWorker> found))) {
        LOG.info(
            "read {} workers from {}: those that no other node knows start without their state",
            found.stream().filter(DesiredWorker::isDesired).count(),
            file);
        return found.stream()
            .map(wish -> wish.status() == Status.STARTED ? wish.with(Status.RESTORED) : wish)
            .toList();
      }
      LOG.warn("{}: expected a table of workers, got: {}", file, frame.getClass().getSimpleName());
    } catch (IOException | WireException e) {
      LOG.warn("{}: expected a table of workers, got: {}", file, e.toString());
    }
    return List.of();
  }

  /** Writes {@code table} on another thread if it has changed, at most once a second. */
  void keep(DesiredTable table, long nowNanos) {
    List<Long> sums = table.sums();
    if (sums.equals(written) || (!written.isEmpty() && nowNanos - writtenNanos < PAUSE.toNanos())) {
      return;
    }
    written = sums;
    writtenNanos = nowNanos;
    next.set(table.all());
    Thread.ofVirtual().name("workers-file").start(this::write);
  }

  /** Writes {@code table} and waits until that is done. */
  void close(DesiredTable table) {
    next.set(table.all());
    write();
  }

  private void write() {
    writing.lock();
    try {
      Collection<DesiredWorker> wishes = next.getAndSet(null);
      if (wishes != null) {
        replace(FleetWire.encode(new FleetMessage.Wishes(List.copyOf(wishes))));
      }
    } catch (IOException e) {
      LOG.warn("expected to write {}, got: {}", file, e.toString());
    } finally {
      writing.unlock();
    }
  }

  /** Replaces the file as a whole: after a power failure there is the old one or the new one. */
  private void replace(ByteString content) throws IOException {
    // Only this user can read it: arguments may be confidential.
    Path temporary = Files.createTempFile(file.toAbsolutePath().getParent(), "workers-", ".next");
    try (var channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      for (var part : content.asReadOnlyByteBufferList()) {
        while (part.hasRemaining()) {
          channel.write(part);
        }
      }
      channel.force(true);
    }
    Files.move(
        temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
  }
}
