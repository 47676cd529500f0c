package io.roster.testkit.shards;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallFailure;
import org.jspecify.annotations.Nullable;

/** A request of a simulated caller: it appends an entry, reads, wakes or stops. */
final class SimEnvelope extends RoutedEnvelope {

  static final char READ = 0;

  final char entry;
  private final Ledger.Stored atCall;

  boolean isAnswered;
  String reply = "";
  @Nullable CallFailure failure;

  SimEnvelope(SimShardNode sender, ProcessName worker, Kind kind, char entry, boolean isCall) {
    super(sender, worker, kind, isCall);
    this.entry = entry;
    atCall = world.ledger.of(worker);
  }

  @Override
  Object body() {
    return this;
  }

  @Override
  public void deliver(Pid process) {
    if (kind() == Kind.MESSAGE) {
      super.deliver(process);
    } else {
      isAnswered = true;
    }
  }

  @Override
  public void fail(CallFailure why) {
    world.simulation.note(() -> "%s: %s fails: %s".formatted(at, this, why));
    failure = why;
    if (entry != READ && isCall) {
      world.ledger.onRefused(worker(), entry);
    }
  }

  void reply(String state) {
    isAnswered = true;
    reply = state;
    world.ledger.onReply(worker(), atCall, state);
  }

  @Override
  public String toString() {
    return "%s %d for %s".formatted(kind(), (int) entry, worker());
  }
}
