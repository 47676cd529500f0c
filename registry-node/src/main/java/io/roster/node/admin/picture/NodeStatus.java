package io.roster.node.admin.picture;

/**
 * A member in the picture. The components are JSON keys.
 *
 * @param resumed its former workers that now run on other nodes
 * @param pending its former workers that have not started again
 * @param relay the node that relays the link to it, or empty
 */
record NodeStatus(String name, State state, int resumed, int pending, String relay) {

  enum State {
    UP,
    STARTING,
    DRAINING,
    SUSPECT,
    /** Gossip declared it dead, and its host refuses connections. */
    DEAD,
    /** Gossip declared it dead, but it may still run. */
    CUT_OFF,
    LEFT;

    boolean isUp() {
      return this != DEAD && this != CUT_OFF && this != LEFT;
    }
  }
}
