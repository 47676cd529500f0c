package io.roster.testkit.drill.intruder;

/** An attack on the gossip, links, Hazelcast, admin or HTTP port. */
record Attack(String port, String what, Attempt attempt) {

  @FunctionalInterface
  interface Attempt {

    /** Returns how the node refused the attack, or throws {@link NotRefusedException}. */
    String run() throws Exception;
  }

  static final class NotRefusedException extends Exception {

    private static final long serialVersionUID = 1L;

    NotRefusedException(String message) {
      super(message);
    }
  }
}
