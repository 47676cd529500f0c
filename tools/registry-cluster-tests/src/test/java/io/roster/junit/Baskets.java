package io.roster.junit;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.RosterNode;
import io.roster.worker.WorkerRef;
import java.util.Optional;
import java.util.Set;

/** Shorthands for the tests. */
final class Baskets {

  private Baskets() {}

  static int add(WorkerRef<Basket.Message> basket, String item) {
    return basket.<Integer>call(reply -> new Basket.Add(item, reply));
  }

  static Set<String> items(WorkerRef<Basket.Message> basket) {
    return basket.call(Basket.Read::new).items();
  }

  static Optional<Pid> owner(RosterNode node, String name) {
    return node.names().whereis(new ProcessName(name));
  }

  /** A process that takes messages until it is stopped. */
  static Pid spawnIdle(RosterNode node) {
    return node.system()
        .spawn(
            self -> {
              while (true) {
                var _ = self.receive();
              }
            });
  }
}
