package io.roster.node.names;

import java.util.OptionalLong;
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
  private @Nullable OptionalLong reported;

  TokenWatch(Supplier<OptionalLong> token, Consumer<OptionalLong> listener) {
    this.token = token;
    this.listener = listener;
  }

  @Override
  public void run() {
    OptionalLong now = token.get();
    if (!now.equals(reported)) {
      reported = now;
      listener.accept(now);
    }
  }
}
