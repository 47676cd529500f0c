package io.roster.node.log.internal;

import com.google.protobuf.ByteString;
import java.util.List;

/**
 * What a node knows of the {@link LogState}: a snapshot, and then each committed change in order.
 *
 * <p>Every node has a view, which any voter can feed. So a voter's view stays current while its own
 * disk is blocked. All calls come on the <i>view's thread</i>, which the node chooses.
 */
public interface LogView {

  /**
   * Replaces the view by a {@linkplain LogState#frozen snapshot}: at the start, after falling far
   * behind, and after a founding. The snapshot may be old; {@link ReplicatedLog#barrier} waits for
   * the rest.
   *
   * @param isNewLog whether it is this view's first snapshot of the log, or replaces what a
   *     diverged voter has sent. If not, the snapshot includes all changes that the view has had
   */
  void restore(List<ByteString> chunks, boolean isNewLog);

  void apply(ByteString change);

  /** Reports a new value of {@link ReplicatedLog#status}, such as another leader. */
  default void statusChanged(LogStatus status) {}
}
