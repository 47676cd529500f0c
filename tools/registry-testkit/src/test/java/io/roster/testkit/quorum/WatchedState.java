package io.roster.testkit.quorum;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.node.log.internal.LogState;
import io.roster.node.raftregistry.internal.format.RegistryChange;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Reports claims in the order of the log. A node can learn of its own after it was replaced. */
record WatchedState(LogState state, Owners owners, BooleanSupplier differs) implements LogState {

  @Override
  public ByteString apply(NodeId proposer, ByteString command, Consumer<ByteString> changes) {
    return state.apply(proposer, command, changes.andThen(this::report));
  }

  private void report(ByteString change) {
    if (RegistryFormat.CHANGES.decodeLogged(change) instanceof RegistryChange.NameSetTo claim) {
      owners.claimed(claim.owner());
    }
  }

  @Override
  public void founded(boolean isAgain) {
    state.founded(isAgain);
  }

  @Override
  public void advance(long nanos, Consumer<ByteString> changes) {
    state.advance(nanos, changes);
  }

  @Override
  public long dueNanos() {
    return state.dueNanos();
  }

  @Override
  public long graceNanos() {
    return state.graceNanos();
  }

  @Override
  public Iterator<ByteString> frozen() {
    // A chunk without items changes the digest, but no reply.
    var empty = ByteString.copyFrom(new byte[] {1});
    return differs.getAsBoolean()
        ? Iterators.concat(state.frozen(), List.of(empty).iterator())
        : state.frozen();
  }

  @Override
  public void restore(List<ByteString> chunks) {
    state.restore(chunks);
  }
}
