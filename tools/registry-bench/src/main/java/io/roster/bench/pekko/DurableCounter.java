package io.roster.bench.pekko;

import java.nio.ByteBuffer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityContext;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;

/** An entity that stores 200 bytes before each reply, like Roster's stored counter. */
final class DurableCounter
    extends DurableStateBehavior<DurableCounter.Increment, DurableCounter.State> {

  record Increment(ActorRef<Long> replyTo) {}

  record State(long count) {

    private static final int BYTES = 200;

    static State decode(byte[] bytes) {
      return new State(ByteBuffer.wrap(bytes).getLong());
    }

    byte[] encode() {
      return ByteBuffer.allocate(BYTES).putLong(count).array();
    }
  }

  DurableCounter(EntityContext<Increment> entity) {
    super(PersistenceId.of(entity.getEntityTypeKey().name(), entity.getEntityId()));
  }

  @Override
  public State emptyState() {
    return new State(0);
  }

  @Override
  public CommandHandler<Increment, State> commandHandler() {
    return (state, increment) ->
        Effect().persist(new State(state.count() + 1)).thenReply(increment.replyTo(), State::count);
  }
}
