package io.roster.net.internal.codec;

import com.google.protobuf.ByteString;
import java.util.List;

/** An encoded state with components that other code has stored, and that its type lacks. */
public interface PartlyKnown extends Snapshot {

  /**
   * Stands for {@code state} as the previous snapshot, if {@code messages} have caused the change.
   * Their records get no unknown components.
   */
  record Receiving(PartlyKnown state, List<Object> messages) implements Snapshot {
    @Override
    public ByteString bytes() {
      return state.bytes();
    }

    @Override
    public int size() {
      return state.size();
    }
  }

  /** Describes the unknown components too. */
  ByteString layout();

  /**
   * The same, with the instances that were decoded from it. The next snapshot lets the unknown
   * values follow those. Without this, it assumes that no record has moved.
   *
   * @param isCopy whether {@code state} is a stored form, which each snapshot builds again
   */
  PartlyKnown decodedAs(Object state, boolean isCopy);

  /**
   * Whether {@code other} has each of the unknown values in the same place, or they are from
   * release 7, which drops them.
   */
  boolean addsNothingTo(Snapshot other);
}
