package io.roster.testkit.contest;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import java.time.Duration;
import java.util.function.Function;

/** A worker that sends itself messages, and counts as running whenever it handles one. */
@SuppressWarnings("NullAway.Init") // init sets the fields
final class TickingWorker implements GenServer<Long, TickingWorker.Tick> {

  private static final Duration INTERVAL = Duration.ofMillis(100);

  /** A tick can follow the worker to its next process, so it names its sender. */
  public record Tick(String sender) {}

  private final Function<ProcessContext, OwnerLog.Entry> watch;
  private ProcessContext self;
  private OwnerLog.Entry entry;

  TickingWorker(Function<ProcessContext, OwnerLog.Entry> watch) {
    this.watch = watch;
  }

  @Override
  public Init<Long> init(ProcessContext self) {
    this.self = self;
    entry = watch.apply(self);
    var _ = self.sendAfter(Duration.ZERO, self.pid(), new Tick(self.pid().toString()));
    return Init.ok(0L);
  }

  @Override
  public Next<Long> handle(Tick tick, Long state) {
    entry.confirm();
    if (tick.sender().equals(self.pid().toString())) {
      var _ = self.sendAfter(INTERVAL, self.pid(), tick);
    }
    return Next.proceed(state);
  }
}
