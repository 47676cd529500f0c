package io.roster.node.fleet.internal.store;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/**
 * What a worker starts with.
 *
 * @param version zero if there is no row; negative if it is lost
 * @param state absent if the worker is new; it may have no bytes
 * @param args those of a declared worker; otherwise empty
 * @param kept oldest first; empty unless they were asked for
 * @param wastedBytes the {@linkplain StateChange#wastedBytes waste} of the patches that the store
 *     keeps until the next whole write
 */
public record Row(
    long version, Optional<ByteString> state, ByteString args, List<Kept> kept, long wastedBytes) {

  public Row(long version, Optional<ByteString> state, ByteString args, List<Kept> kept) {
    this(version, state, args, kept, 0);
  }

  /** The store cannot tell whether the worker has had a state. */
  public static Row lost(ByteString args) {
    return new Row(-1, Optional.empty(), args, List.of());
  }

  /** Like {@link #lost}, for a declared worker whose arguments are missing too. */
  public static final Row LOST_WITH_ARGS =
      new Row(-2, Optional.empty(), ByteString.EMPTY, List.of());

  public boolean isLost() {
    return version < 0;
  }

  /** The state of a worker that stores none. It records that the worker has run. */
  public static final ByteString NO_STATE = ByteString.copyFromUtf8("\0never");

  /** The state of a worker whose record was lost before the upgrade to shards. */
  public static final ByteString LOST_STATE = ByteString.copyFromUtf8("\0lost");
}
