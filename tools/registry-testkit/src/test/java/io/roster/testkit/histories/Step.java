package io.roster.testkit.histories;

import java.util.random.RandomGenerator;

/** What an {@link Agent} does next. It takes its further choices from {@code choice}. */
record Step(Kind kind, String name, int choice) {
  static final int NAMES = 3;

  enum Kind {
    LOOK(2),
    REGISTER(6),
    /** One process takes this name and a new one. */
    REGISTER_TWO(1),
    TAKE_OVER(1),
    TRANSFER(2),
    UNREGISTER(1),
    /** Registers and releases a new name without waiting, and may register it again. */
    HURRY(1),
    EXIT(2),
    /** Links to the owner or monitors it, and may end it. */
    FOLLOW(3),
    AWAIT(1),
    ASK_AS_CLIENT(1);

    private final int weight;

    Kind(int weight) {
      this.weight = weight;
    }
  }

  static Step random(RandomGenerator random, String prefix) {
    Kind kind;
    do {
      kind = Kind.values()[random.nextInt(Kind.values().length)];
    } while (random.nextInt(Kind.REGISTER.weight) >= kind.weight);
    return new Step(kind, prefix + random.nextInt(NAMES), random.nextInt(1 << 30));
  }
}
