package io.roster.node.log.internal.host;

import io.roster.core.internal.log.Loggers;
import io.roster.node.log.internal.file.FirstStartMark;
import io.roster.node.log.internal.file.LogFolder;
import io.roster.node.log.internal.file.SeenFile;
import io.roster.node.log.internal.message.LogMessage.Seen;
import io.roster.node.log.internal.protocol.KnownLog;
import io.roster.node.log.internal.voter.VoterContext;
import io.roster.node.log.wire.LogCodec;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;

/** Keeps a node's {@link KnownLog} through restarts, whether or not the node votes. */
final class LogMemory {
  private static final Logger LOG = Loggers.of(LogMemory.class);
  private static final Duration RETRY = Duration.ofSeconds(2);

  final KnownLog known;
  private final VoterContext context;
  private final Optional<SeenFile> file;
  private Seen stored;
  private boolean isFailing;
  private boolean isClosed;

  /** Reads the file on the calling thread, and writes it on the voter's. */
  LogMemory(VoterContext context) {
    this.context = context;
    file = context.folder().map(it -> new SeenFile(it, context.cluster()));
    stored = file.flatMap(this::read).orElse(Seen.NONE);
    boolean isFirstStart = context.folder().filter(this::takeMark).isPresent();
    known = new KnownLog(context.self().name(), context.wish(), stored, isFirstStart);
  }

  private boolean takeMark(LogFolder folder) {
    try {
      return FirstStartMark.take(folder);
    } catch (IOException e) {
      LOG.warn(
          "{}: ignores {}/{}: {}",
          context.self(),
          folder.path(),
          FirstStartMark.NAME,
          e.toString());
      return false;
    }
  }

  private Optional<Seen> read(SeenFile from) {
    try {
      return from.read().map(LogCodec.SEEN::decodeLogged);
    } catch (IOException | IllegalArgumentException e) {
      LOG.warn("{}: ignores {}: {}", context.self(), from.path(), e.getMessage());
      return Optional.empty();
    }
  }

  void start() {
    file.ifPresent(it -> known.onChange(() -> context.scheduler().execute(() -> store(it, false))));
  }

  /** Waits for a write, so that the node's next run has the folder to itself. */
  synchronized void close() {
    isClosed = true;
  }

  private synchronized void store(SeenFile to, boolean isRetry) {
    Seen seen = known.seen();
    if (isClosed || (isFailing ? !isRetry : seen.equals(stored))) {
      return;
    }
    try {
      to.write(LogCodec.SEEN.encode(seen));
      stored = seen;
      isFailing = false;
    } catch (IOException e) {
      if (!isFailing) {
        LOG.warn("{}: cannot write {}, will retry: {}", context.self(), to.path(), e.toString());
      }
      isFailing = true;
      context.scheduler().after(RETRY, () -> store(to, true));
    }
  }
}
