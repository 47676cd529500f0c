package io.roster.net.wire;

/** A round trip on one lane of a link, behind the frames that the lane has in each direction. */
public sealed interface EchoMessage {

  record Probe(long round, int lane) implements EchoMessage {}

  /**
   * The reply, on the same lane.
   *
   * @param isReady whether the node wants more clients
   * @param published the node had sent its publications up to this serial, and made all later ones
   *     after the probe arrived
   */
  record Echo(long round, int clients, boolean isReady, long published) implements EchoMessage {}
}
