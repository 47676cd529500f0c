package io.roster.node.config;

/** The kind of network that gossip's timing is tuned for. */
public enum Preset {
  /** Nodes on one machine. */
  LOOPBACK,
  /** Nodes in one data centre. */
  LAN,
  /** Nodes in several regions. */
  WAN
}
