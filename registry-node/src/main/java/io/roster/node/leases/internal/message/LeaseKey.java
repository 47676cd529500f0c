package io.roster.node.leases.internal.message;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The hash of a lease's id. Records have only this, because the id is the holder's secret. */
public record LeaseKey(long high, long low) {
  public static LeaseKey of(String id) {
    var hash = ByteBuffer.wrap(Hashing.sha256().hashString(id, UTF_8).asBytes());
    return new LeaseKey(hash.getLong(), hash.getLong());
  }

  /** The 16 digits by which operators know the lease. They authorize nothing. */
  public String shown() {
    return HexFormat.of().toHexDigits(high);
  }

  /** Written out, because the generated methods are slow without the optimizing compiler. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LeaseKey that && high == that.high && low == that.low;
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(high) + Long.hashCode(low);
  }
}
