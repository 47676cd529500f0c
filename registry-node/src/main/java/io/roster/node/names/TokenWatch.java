package io.roster.node.names;

import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a token after each change of its name, and reports it if it differs. It reads when the
 * listener is called, so a backlog delivers no outdated token. Confined to the listeners' queue.
 */
final class TokenWatch implements Runnable {
  private final Supplier<OptionalLong> token;
  private final Consumer<OptionalLong> listener;
  private final AtomicBoolean isQueued = new AtomicBoolean();
  private @Nullable OptionalLong reported;

  TokenWatch(Supplier<OptionalLong> token, Consumer<OptionalLong> listener) {
    this.token = token;
    this.listener = listener;
  }

  /** Returns false if a run is already queued. Any thread may call it. */
  boolean request() {
    return !isQueued.getAndSet(true);
  }

  @Override
  public void run() {
    isQueued.set(false);
    OptionalLong now = token.get();
    if (!now.equals(reported)) {
      reported = now;
      listener.accept(now);
    }
  }
}
