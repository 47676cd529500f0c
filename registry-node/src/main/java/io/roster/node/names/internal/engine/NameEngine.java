package io.roster.node.names.internal.engine;

import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Transport;
import io.roster.node.log.internal.LogStatus;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.table.Replica;
import io.roster.node.quorum.internal.protocol.HandoverStage;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * Gets the inputs of the name table, and passes them to it or to the voters' log. It runs on the
 * names thread.
 */
public interface NameEngine {

  /** The engine writes the rows of {@code replica}. */
  record Ports(Scheduler part, Replica replica, Consumer<NamesEffect> effects) {}

  /** An extension of the process system, to be installed before the names start. */
  record Choice(BiFunction<Ports, NameTable, Optional<NameEngine>> create) {
    public static Choice of(ProcessSystem system) {
      return system.extension(Choice.class, () -> new Choice((_, _) -> Optional.empty()));
    }
  }

  /** Returns a listener that passes other frames to {@code next}. The starting thread calls it. */
  Transport.FrameListener start(Transport.FrameListener next);

  void handle(NamesInput input);

  /** While it is starting, a node that leads the voters lets no lease expire. Thread-safe. */
  void setStarting(boolean isStarting);

  /** Whether the name table and the name store decide. Thread-safe. */
  boolean isInDefaultMode();

  /** Adds a listener for the present stage and all later ones. Thread-safe. */
  void onStage(Consumer<HandoverStage> listener);

  /** Gives up this node's part in decisions, while it still has links. Thread-safe. */
  CompletableFuture<Boolean> leave();

  /** Empty while no log decides. Thread-safe. */
  Optional<LogStatus> logStatus();

  /** Completes with the reason if this node must stop. */
  CompletableFuture<String> refusal();

  /** Reports true when lookups show all that was confirmed before this call. Thread-safe. */
  void catchUp(Duration timeout, Consumer<Boolean> then);
}
