package io.roster.node.names.internal.engine;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.process.ProcessRuntime;
import io.roster.core.machine.Part;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessSystem;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.NamesEffect;
import io.roster.node.names.internal.NamesInput;
import io.roster.node.names.internal.table.Replica;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** What the leases of clients need of a node's names. Thread-safe and non-blocking. */
public interface LeasedNames {
  /** Registers a local process. {@code done} also gets the claim that holds the name by then. */
  void register(
      ProcessName name,
      Pid pid,
      Map<String, String> metadata,
      NamesInput.Mode mode,
      BiConsumer<Registration, Optional<Claim>> done);

  /** Queues an input. Registrations and inputs keep their order. */
  void send(NamesInput input);

  /** Sends the changes of all earlier inputs to the peers, without the usual pause. */
  void sendChanges();

  /** Runs {@code task} when lookups miss the names of all leases that have ended so far. */
  void afterEnds(Runnable task);

  /** Sets the listener for {@link NamesEffect.Displaced}. It runs on the names thread. */
  void onDisplaced(Consumer<Claim> listener);

  Replica replica();

  /**
   * The part that runs the names. Its tasks see the effects of earlier inputs, but see {@link
   * #afterEnds}.
   */
  Part part();

  static LeasedNames of(ProcessSystem system) {
    return ProcessRuntime.of(system).nodeExtension(LeasedNames.class);
  }
}
