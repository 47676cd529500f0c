package io.roster.testkit.gossip;

/** The faults of a random gossip schedule. */
enum FaultKind {
  /** A host fails. */
  CRASH(1),
  /** A process exits, and its host refuses connections. */
  KILL(1),
  LEAVE(1),
  /** A node restarts with all addresses as seeds. */
  RESTART(2),
  /** A node restarts with only its stored addresses. */
  RESTART_FROM_DISK(2),
  /** A node restarts with a lower incarnation, because its clock was set back. */
  SET_BACK(1),
  MASS_RESTART(1),
  /** A second process starts under an existing name. */
  TWIN(2),
  PAUSE(1),
  /** All traffic of a process is delayed. */
  BLOCK(1),
  /** Incoming traffic is delayed. */
  DEAFEN(1),
  /** Outgoing traffic is delayed. */
  MUTE(1),
  SPLIT(2),
  HEAL(3),
  CUT_ONE_WAY(1),
  CUT_BETWEEN_TWO(1),
  /** All incoming or all outgoing traffic of a node is dropped. */
  CUT_OFF_ONE_WAY(1),
  /** Datagrams are lost and duplicated. */
  LOSS(1),
  BURSTS(1),
  /** Loss and duplication end. */
  GOOD_LINKS(1),
  /** Old datagrams arrive again, possibly at another node. */
  REPLAY(2),
  /** A node changes its metadata. */
  PUBLISH(1),
  /** A node probes another node immediately. */
  CHECK(1);

  /** The relative frequency. */
  final int weight;

  FaultKind(int weight) {
    this.weight = weight;
  }
}
