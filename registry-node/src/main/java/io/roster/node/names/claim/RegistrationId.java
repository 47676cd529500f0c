package io.roster.node.names.claim;

import io.roster.core.identity.NodeId;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Identifies one registration and is never reused. Every change compares the id, so a late removal
 * cannot affect a newer registration of the name.
 */
public record RegistrationId(NodeId node, long number) implements Comparable<RegistrationId> {

  private static final Comparator<RegistrationId> ORDER =
      Comparator.comparing(RegistrationId::node).thenComparingLong(RegistrationId::number);

  @Override
  public int compareTo(RegistrationId other) {
    return ORDER.compare(this, other);
  }

  /** Hand-written for speed, as in {@link NodeId}. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RegistrationId that && number == that.number && node.equals(that.node);
  }

  @Override
  public int hashCode() {
    return 31 * node.hashCode() + Long.hashCode(number);
  }

  @Override
  public String toString() {
    return node + "/" + number;
  }
}
