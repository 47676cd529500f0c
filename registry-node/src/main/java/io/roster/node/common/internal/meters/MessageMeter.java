package io.roster.node.common.internal.meters;

import io.roster.core.identity.ProcessName;
import io.roster.core.signal.Signal;
import java.util.IdentityHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Counts the messages of one worker process and times its calls. Confined to the process. */
public final class MessageMeter {

  private final TypeMeters meters;

  /** When the held calls arrived. Null while there are none, because a node has many workers. */
  private @Nullable IdentityHashMap<Object, Long> heldSinceNanos;

  public MessageMeter(TypeMeters meters) {
    this.meters = meters;
  }

  /** The worker is starting or moving. The wait counts towards the duration of a call. */
  public void hold(Object item) {
    if (isCall(item)) {
      if (heldSinceNanos == null) {
        heldSinceNanos = new IdentityHashMap<>();
      }
      heldSinceNanos.put(item, System.nanoTime());
    }
  }

  /** Forgets the held calls that expired, were refused or were forwarded. */
  public void onNothingHeld() {
    heldSinceNanos = null;
  }

  /** Counts a message that is about to be handled, and returns the start time for {@link #end}. */
  public long begin(ProcessName worker, Object item) {
    if (item instanceof Signal.Message) {
      meters.onMessage(worker);
    }
    if (!isCall(item)) {
      return 0;
    }
    Long heldNanos = heldSinceNanos == null ? null : heldSinceNanos.remove(item);
    return heldNanos == null ? System.nanoTime() : heldNanos;
  }

  /** Records the duration of a call when {@code replies} releases its output. */
  public void end(Object item, long startNanos, Executor replies) {
    if (isCall(item)) {
      replies.execute(() -> meters.handled.record(System.nanoTime() - startNanos));
    }
  }

  private static boolean isCall(Object item) {
    return item instanceof Signal.Message message
        && (message.hasDeadline() || message.monitor() != null);
  }
}
