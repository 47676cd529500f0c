package io.roster.node.leases.internal;

import io.roster.core.internal.budget.ByteBudget;
import io.roster.net.internal.Waits;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Changes;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.node.leases.internal.ChangeLines.Cursor;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Watches that are streams of bytes. Those with the same prefixes share one {@link NameFeed} and
 * its {@link ChangeLines}, so a change is queued, looked up and formatted once, however many
 * programs watch it. Thread-safe.
 */
public final class SharedWatches {

  /** A reader that stops holds one part. */
  private static final int SNAPSHOT_PART_BYTES = 2 * NameFeed.SMALL_BYTES;

  /** The bytes of the events. */
  public interface Format {
    byte[] registered(RegistryReply.Entry entry);

    byte[] unregistered(String name);

    /** Follows the snapshot. */
    byte[] synced();
  }

  /** A watch has ended, or cannot begin. */
  public static final class EndedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public final transient Failed reason;

    EndedException(Failed reason) {
      super(reason.detail(), null, false, false);
      this.reason = reason;
    }
  }

  private record Key(String prefix, List<String> allowed) {}

  private final NameDirectory directory;
  private final ByteBudget budget;
  private final Format format;

  /** Guarded by this. */
  private final Map<Key, ChangeLines> open = new HashMap<>();

  public SharedWatches(NameDirectory directory, ByteBudget budget, Format format) {
    this.directory = directory;
    this.budget = budget;
    this.format = format;
  }

  /**
   * Starts a watch within the {@code allowed} prefixes, which the caller must close. Blocks until
   * the node has caught up with the others, and throws {@link EndedException} if it cannot.
   */
  public Watch watch(String prefix, List<String> allowed) {
    NameFeed snapshot = directory.snapshot(prefix, allowed);
    if (!Waits.await(directory.catchUp(), false)) {
      throw new EndedException(directory.catchUpFailure());
    }
    return new Watch(join(new Key(prefix, allowed)), snapshot);
  }

  private synchronized Cursor join(Key key) {
    ChangeLines lines = open.get(key);
    if (lines != null && directory.share(lines.feed)) {
      return lines.newCursor();
    }
    NameFeed feed = directory.watch(key.prefix, key.allowed);
    var created = new ChangeLines(feed, budget, format);
    Cursor first = created.newCursor();
    if (feed.skipSnapshot()) {
      open.put(key, created);
    }
    Thread.startVirtualThread(
        () -> {
          created.follow();
          forget(key, created);
        });
    return first;
  }

  private synchronized void forget(Key key, ChangeLines ended) {
    open.remove(key, ended);
  }

  /** One watch: a snapshot, and then changes. Not thread-safe. */
  public final class Watch implements AutoCloseable {
    private final Cursor cursor;

    /** Null after its last part. */
    private @Nullable NameFeed snapshot;

    private Watch(Cursor cursor, NameFeed snapshot) {
      this.cursor = cursor;
      this.snapshot = snapshot;
    }

    /**
     * Returns the next part of the snapshot, or waits for changes. It is empty after the wait.
     *
     * @throws EndedException if the watch has ended
     */
    public byte[] next(Duration wait) throws InterruptedException {
      if (snapshot == null) {
        return cursor.next(wait);
      }
      cursor.requireOpen();
      RegistryReply reply = snapshot.next(wait, SNAPSHOT_PART_BYTES);
      if (!(reply instanceof Changes part)) {
        throw new EndedException((Failed) reply);
      }
      // The table of a node that stops loses names that still exist.
      cursor.requireOpen();
      var bytes = new ByteArrayOutputStream();
      part.registered().forEach(entry -> bytes.writeBytes(format.registered(entry)));
      if (part.isSynced()) {
        snapshot = null;
        refreshLines();
        bytes.writeBytes(format.synced());
      }
      return bytes.toByteArray();
    }

    /** A line that was formatted during the snapshot may be older than what the snapshot showed. */
    private void refreshLines() {
      if (cursor.hasUnread()) {
        var announced = new CompletableFuture<Boolean>();
        directory.afterChange.execute(() -> announced.complete(true));
        if (!Waits.await(announced, Certainty.DOUBT_MAX, false)) {
          throw new EndedException(directory.catchUpFailure());
        }
        var _ = cursor.lines().update();
      }
    }

    @Override
    public void close() {
      cursor.close();
      directory.release(cursor.lines().feed);
    }
  }
}
