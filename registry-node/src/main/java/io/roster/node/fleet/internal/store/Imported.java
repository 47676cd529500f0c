package io.roster.node.fleet.internal.store;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import java.util.List;
import java.util.Optional;

/**
 * All that a store has of one worker, for {@link WorkerStore#insert}.
 *
 * @param args present exactly if it is a declared worker
 * @param state absent only for a declared worker that has never started
 * @param kept oldest first
 */
public record Imported(
    String type,
    ProcessName name,
    Optional<ByteString> args,
    Optional<ByteString> state,
    List<Kept> kept) {

  /**
   * How far an insert raises the version of a row. A new worker that runs meanwhile would take the
   * next version for its own repeated write.
   */
  public static final int VERSION_STEP = 2;

  /** What the store has done with a worker. Only {@code CREATED} has changed anything. */
  public enum Result {
    CREATED,
    /** It exists, and {@link #matches}. */
    SAME,
    /** It exists with another state, type or arguments. */
    DIFFERENT,
    /** The store is full. */
    REFUSED
  }

  public Imported {
    checkArgument(
        args.isPresent() || state.isPresent(), "expected a state for the id %s, got: none", name);
    kept = List.copyOf(kept);
  }

  public ShardId shard(int shardsPerType) {
    return args.isPresent() ? ShardId.declared(name) : ShardId.of(type, name, shardsPerType);
  }

  /** The header that declares it. Like any other, it should take its generation from the clock. */
  public Ownership newHeader(long generation) {
    return new Ownership(ShardId.declared(name), type, generation, generation, Optional.empty());
  }

  /**
   * Whether the stored worker of this name has its type, arguments and state. Kept states do not
   * count, because the worker may have merged them.
   *
   * @param header the stored one of a declared worker
   */
  public boolean matches(Optional<Ownership> header, Row row) {
    boolean isSameDeclaration =
        header.map(Ownership::type).equals(Optional.of(type))
            && args.filter(it -> StoredArgs.areSame(it, row.args())).isPresent();
    return (args.isEmpty() || isSameDeclaration) && (state.isEmpty() || state.equals(row.state()));
  }

  /** The size of its arguments and states. */
  public int bytes() {
    return args.orElse(ByteString.EMPTY).size()
        + state.orElse(ByteString.EMPTY).size()
        + kept.stream().mapToInt(it -> it.state().size()).sum();
  }
}
