package io.roster.node.names.internal.engine;

import io.roster.core.machine.Scheduler;
import io.roster.core.process.ProcessSystem;
import io.roster.net.transport.Transport;
import io.roster.node.names.internal.NameTable;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.table.Replica;
import java.time.Duration;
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
  record Choice(BiFunction<Ports, NameTable, NameEngine> create) {
    public static Choice of(ProcessSystem system) {
      return system.extension(Choice.class, () -> new Choice(TableEngine::new));
    }
  }

  /** Returns a listener that passes other frames to {@code next}. The starting thread calls it. */
  Transport.FrameListener start(Transport.FrameListener next);

  void handle(NamesInput input);

  /** Whether the name table and the name store decide. Thread-safe. */
  boolean isInDefaultMode();

  /**
   * Reports true when lookups show all that was confirmed before this call. Without a log it
   * reports false, after the earlier inputs. Thread-safe.
   */
  void catchUp(Duration timeout, Consumer<Boolean> then);
}
