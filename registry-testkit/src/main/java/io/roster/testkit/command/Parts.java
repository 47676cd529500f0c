package io.roster.testkit.command;

import io.roster.net.membership.GossipOptions;
import io.roster.net.membership.GossipOptions.Extension;
import io.roster.testkit.gossip.Lifeguard;
import java.util.Locale;

/** Parts of the protocol switched off by name. Stateless. */
final class Parts {

  private Parts() {}

  /**
   * {@code options} without one part.
   *
   * @throws IllegalArgumentException if there is no such part
   */
  static GossipOptions without(GossipOptions options, String part) {
    for (var extension : Extension.values()) {
      if (extension.name().toLowerCase(Locale.ROOT).replace('_', '-').equals(part)) {
        return options.without(extension);
      }
    }
    return switch (part) {
      case "lifeguard" -> Lifeguard.SWIM.of(options);
      default ->
          throw new IllegalArgumentException(
              "expected parts of repeats, look-around, neighbours, portions, settling, health,"
                  + " confirmations, buddy, verifiers, deaths, pauses, echo or lifeguard, got: "
                  + part);
    };
  }
}
