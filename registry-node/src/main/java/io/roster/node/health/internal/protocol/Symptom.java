package io.roster.node.health.internal.protocol;

/** What was seen of a sick node. The ordinals are on the wire. */
public enum Symptom {
  SLOW_REPLIES("slow replies"),
  SLOW_HAZELCAST("slow replies on its Hazelcast port"),
  BAD_LINK("slow replies on its link to one other node"),
  FLAPPING("flapping"),
  NO_LARGE_PACKETS("no large packets"),
  NO_UDP("no UDP"),
  CLOCK_OFF("a clock that is off");

  final String text;

  Symptom(String text) {
    this.text = text;
  }

  /** Whether it delays the requests of other nodes. */
  boolean isHarmful() {
    return this != NO_UDP && this != CLOCK_OFF;
  }
}
