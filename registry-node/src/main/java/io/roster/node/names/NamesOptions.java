package io.roster.node.names;

import static com.google.common.base.Preconditions.checkArgument;

import io.roster.node.names.claim.Resolver;
import java.time.Duration;

/**
 * Options for global names.
 *
 * @param resolver picks the winner of a conflict; must be the same on all nodes
 * @param registerTimeout how long a registration may wait; the default is a little longer than it
 *     takes to detect a split
 * @param loserGrace how long a process that lost its name may clean up before it is killed
 */
public record NamesOptions(Resolver resolver, Duration registerTimeout, Duration loserGrace) {
  public static final NamesOptions DEFAULT =
      new NamesOptions(Resolver.KEEP_OLDER, Duration.ofSeconds(5), Duration.ofSeconds(3));

  public NamesOptions {
    checkArgument(
        registerTimeout.isPositive(),
        "expected registerTimeout to be positive, got: %s",
        registerTimeout);
    checkArgument(
        !loserGrace.isNegative(), "expected loserGrace to be zero or more, got: %s", loserGrace);
  }

  public NamesOptions withResolver(Resolver resolver) {
    return new NamesOptions(resolver, registerTimeout, loserGrace);
  }

  public NamesOptions withRegisterTimeout(Duration registerTimeout) {
    return new NamesOptions(resolver, registerTimeout, loserGrace);
  }

  public NamesOptions withLoserGrace(Duration loserGrace) {
    return new NamesOptions(resolver, registerTimeout, loserGrace);
  }
}
