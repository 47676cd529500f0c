package io.roster.net.membership;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * The timing and limits of gossip; see docs/contributors/internals/gossip.md. All members should
 * use the same. Immutable.
 *
 * <p>With {@code lan}, four pings fit in the probe timeout, so at 10 % loss only 0.13 % of the
 * probes need helpers. The shortest suspicion allows three rounds of refutation. It grows by 15 %
 * for each power of ten members, not by Lifeguard's 100 %, because a suspect need not wait for a
 * rumor to hear of it.
 */
public final class GossipOptions implements Cloneable {
  /** The largest datagram. It fits every common MTU. */
  public static final int PACKET_BYTES_MAX = 1_400;

  /** Additions to plain SWIM. Simulations disable them to measure their effect. */
  public enum Extension {
    /** Repeat pings that got no reply. */
    REPEATS,
    /** Probe more members after a failure, and the oldest suspect in every interval. */
    LOOK_AROUND,
    /** Send rumors to the next members in name order. */
    NEIGHBOURS,
    /** Send rumors at once when idle, and a backlog several times per interval. */
    PORTIONS,
    /** Sync views once more after joins. */
    SETTLING,
    /** Probe more slowly when this node seems to be at fault. */
    HEALTH,
    /** Start with a long suspicion timeout, and shorten it with each confirmation. */
    CONFIRMATIONS,
    /** Send the accusation with every datagram to a suspect. */
    BUDDY,
    /** Probe members that others suspect. */
    VERIFIERS,
    /** Verify reported deaths. */
    DEATHS,
    /** Detect local pauses, and give paused suspects more time. */
    PAUSES,
    /** Suspect others only after a successful self-ping. */
    ECHO
  }

  private EnumSet<Extension> extensions = EnumSet.allOf(Extension.class);
  private Duration probeInterval = Duration.ofMillis(200);
  private int probesPerInterval = 2;
  private Duration probeTimeout = Duration.ofMillis(80);
  private int probeRepeats = 9;
  private Duration pauseTolerance = Duration.ofMillis(200);
  private int suspicionMultiplier = 6;
  private double suspicionGrowth = 0.15;
  private int confirmations = 3;
  private Duration gossipInterval = Duration.ofMillis(100);
  private int fanout = 3;
  private int retransmitMultiplier = 4;
  private Duration syncInterval = Duration.ofSeconds(10);
  private Duration streamTimeout = Duration.ofSeconds(2);
  private Duration settling = Duration.ofMillis(2_500);
  private Duration reconnectInterval = Duration.ofSeconds(1);
  private Duration forgetAfter = Duration.ofDays(1);
  private int membersMax = 65_536;

  private GossipOptions() {}

  /** For one site: round trips of a few milliseconds. */
  public static GossipOptions lan() {
    return new GossipOptions();
  }

  /** For one busy machine: short round trips, long pauses. */
  public static GossipOptions loopback() {
    var options = lan();
    options.probeTimeout = Duration.ofMillis(120);
    options.probeRepeats = 4;
    options.suspicionMultiplier = 8;
    options.streamTimeout = Duration.ofSeconds(1);
    return options;
  }

  /** For several sites: round trips of up to a few hundred milliseconds. */
  public static GossipOptions wan() {
    var options = oneProbePerSecond();
    options.probeRepeats = 2;
    options.pauseTolerance = Duration.ofMillis(500);
    options.gossipInterval = Duration.ofMillis(300);
    options.fanout = 4;
    options.settling = Duration.ofMillis(7_500);
    options.reconnectInterval = Duration.ofSeconds(2);
    return options;
  }

  /** The LAN defaults of HashiCorp's memberlist, for comparison. */
  public static GossipOptions memberlistLan() {
    var options = oneProbePerSecond();
    options.suspicionMultiplier = 4;
    options.confirmations = 2;
    options.gossipInterval = Duration.ofMillis(200);
    options.reconnectInterval = Duration.ofSeconds(30);
    return options.withOnly(Extension.HEALTH, Extension.CONFIRMATIONS, Extension.BUDDY);
  }

  private static GossipOptions oneProbePerSecond() {
    var options = lan();
    options.probeInterval = Duration.ofSeconds(1);
    options.probesPerInterval = 1;
    options.probeTimeout = Duration.ofMillis(500);
    options.suspicionGrowth = 1;
    options.syncInterval = Duration.ofSeconds(30);
    options.streamTimeout = Duration.ofSeconds(10);
    return options;
  }

  public static GossipOptions preset(String name) {
    return switch (name) {
      case "loopback" -> loopback();
      case "lan" -> lan();
      case "wan" -> wan();
      case "memberlist-lan" -> memberlistLan();
      default ->
          throw new IllegalArgumentException(
              "expected a preset of loopback, lan, wan or memberlist-lan, got: \"" + name + "\"");
    };
  }

  public boolean has(Extension extension) {
    return extensions.contains(extension);
  }

  /** The minimum suspicion timeout in a cluster of this size. */
  public Duration suspicionMin(int members) {
    double tens = Math.max(0, Math.log10(Math.max(1, members)) - 1);
    double intervals = suspicionMultiplier * (1 + suspicionGrowth * tens);
    return Duration.ofNanos((long) (intervals * probeInterval.toNanos()));
  }

  /** The duration of a probe, and the unit of suspicion timeouts. */
  public Duration probeInterval() {
    return probeInterval;
  }

  public int probesPerInterval() {
    return probesPerInterval;
  }

  /** The wait for a direct ack before indirect probes start. */
  public Duration probeTimeout() {
    return probeTimeout;
  }

  public int probeRepeats() {
    return has(Extension.REPEATS) ? probeRepeats : 0;
  }

  /** A timer that fires later than this means that the process was paused. */
  public Duration pauseTolerance() {
    return pauseTolerance;
  }

  /** The number of further accusers that reduce a suspicion timeout to its minimum. */
  public int confirmations() {
    return has(Extension.CONFIRMATIONS) ? confirmations : 0;
  }

  public Duration gossipInterval() {
    return gossipInterval;
  }

  public int fanout() {
    return fanout;
  }

  /** How often a rumor is sent per decimal digit of the cluster size. */
  public int retransmitMultiplier() {
    return retransmitMultiplier;
  }

  public Duration syncInterval() {
    return syncInterval;
  }

  public Duration streamTimeout() {
    return streamTimeout;
  }

  /** The delay between the last join and one more view sync. */
  public Duration settling() {
    return settling;
  }

  public Duration reconnectInterval() {
    return reconnectInterval;
  }

  public Duration forgetAfter() {
    return forgetAfter;
  }

  public int membersMax() {
    return membersMax;
  }

  public GossipOptions without(Extension extension) {
    return with(copy -> copy.extensions.remove(extension));
  }

  /** Disables all other extensions. */
  public GossipOptions withOnly(Extension... kept) {
    return with(copy -> copy.extensions.retainAll(List.of(kept)));
  }

  public GossipOptions withForgetAfter(Duration value) {
    requirePositive("forgetAfter", value, value.isPositive());
    return with(copy -> copy.forgetAfter = value);
  }

  public GossipOptions withConfirmations(int value) {
    // Receivers reject an accusation with too many accusers.
    checkArgument(value >= 1 && value <= 8, "expected 1 to 8 confirmations, got: %s", value);
    return with(copy -> copy.confirmations = value);
  }

  public GossipOptions withMembersMax(int value) {
    requirePositive("membersMax", value, value > 0);
    return with(copy -> copy.membersMax = value);
  }

  public GossipOptions withSuspicionMultiplier(int value) {
    requirePositive("suspicionMultiplier", value, value > 0);
    return with(copy -> copy.suspicionMultiplier = value);
  }

  public GossipOptions withSuspicionGrowth(double value) {
    requirePositive("suspicionGrowth", value, value > 0);
    return with(copy -> copy.suspicionGrowth = value);
  }

  public GossipOptions withRetransmitMultiplier(int value) {
    requirePositive("retransmitMultiplier", value, value > 0);
    return with(copy -> copy.retransmitMultiplier = value);
  }

  public GossipOptions withSyncInterval(Duration value) {
    requirePositive("syncInterval", value, value.isPositive());
    return with(copy -> copy.syncInterval = value);
  }

  public GossipOptions withStreamTimeout(Duration value) {
    requirePositive("streamTimeout", value, value.isPositive());
    return with(copy -> copy.streamTimeout = value);
  }

  private static void requirePositive(String option, Object value, boolean isPositive) {
    checkArgument(isPositive, "expected a positive %s, got: %s", option, value);
  }

  private GossipOptions with(Consumer<GossipOptions> change) {
    try {
      var copy = (GossipOptions) clone();
      copy.extensions = extensions.clone();
      change.accept(copy);
      return copy;
    } catch (CloneNotSupportedException e) {
      throw new AssertionError(e);
    }
  }

  private List<Object> values() {
    return List.of(
        extensions,
        probeInterval,
        probesPerInterval,
        probeTimeout,
        probeRepeats,
        pauseTolerance,
        suspicionMultiplier,
        suspicionGrowth,
        confirmations,
        gossipInterval,
        fanout,
        retransmitMultiplier,
        syncInterval,
        streamTimeout,
        settling,
        reconnectInterval,
        forgetAfter,
        membersMax);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof GossipOptions options && values().equals(options.values());
  }

  @Override
  public int hashCode() {
    return values().hashCode();
  }
}
