package io.roster.node.health.internal.protocol;

import io.roster.core.identity.NodeName;

/** What a {@link HealthMachine} asks of its host. */
public sealed interface HealthEffect {

  /** Sends on the lane of the message's path, or drops it if there is no link. */
  record Send(NodeName to, HealthMessage message) implements HealthEffect {}

  /** Asks for a round trip to the peer's Hazelcast port, and a {@link HealthInput.StoreProbed}. */
  record ProbeStore(NodeName peer, long id) implements HealthEffect {}

  record Publish(Diagnosis diagnosis) implements HealthEffect {}
}
