package io.roster.sql.internal.backend;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;

/** The random id of a cluster's row, from which the keys of all its other rows derive. */
public record ClusterKey(long id) {

  /**
   * The key of a type's workers; part of the stored format. It is a hash, because a serial number
   * that nodes cache could belong to another type after a restore.
   */
  public long typeKey(String type) {
    return Hashing.murmur3_128().newHasher().putLong(id).putString(type, UTF_8).hash().asLong();
  }
}
