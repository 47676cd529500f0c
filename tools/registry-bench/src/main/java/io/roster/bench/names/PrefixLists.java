package io.roster.bench.names;

import static com.google.common.base.Preconditions.checkState;

import io.roster.bench.load.NameRounds;
import io.roster.net.client.RosterClient;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.ToIntFunction;

/** Lists ten names at a time, with random prefixes. */
final class PrefixLists {
  private static final int LISTED = 10;

  private PrefixLists() {}

  /** The microseconds of a list inside the node, and of one through a client. */
  static double[] micros(RosterNode node, NameRange range, Duration time) {
    try (var client = RosterClient.connect("127.0.0.1:" + node.linkAddress().getPort())) {
      return new double[] {
        micros(prefix -> node.names().streamClaims(prefix).toList().size(), range, time),
        micros(prefix -> client.names(prefix).size(), range, time)
      };
    }
  }

  private static double micros(ToIntFunction<String> list, NameRange range, Duration time) {
    return 1e6
        / NameRounds.single(
            time,
            _ -> {
              int first = LISTED * ThreadLocalRandom.current().nextInt(range.size() / LISTED);
              String name = range.get(first).value();
              int found = list.applyAsInt(name.substring(0, name.length() - 1));
              checkState(found == LISTED, "expected %s names, got: %s", LISTED, found);
              return true;
            });
  }
}
