package io.roster.net.wire;

import com.google.common.base.Ascii;
import io.roster.core.identity.Pid;
import io.roster.net.codec.internal.collection.PackedMetadata;
import io.roster.net.codec.internal.collection.Surrogates;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The reply to a {@link RegistryRequest}. */
public sealed interface RegistryReply {

  /** The id {@code lease} is a secret, and needs no escaping in a URL. */
  record Opened(String lease, Pid owner) implements RegistryReply {}

  /**
   * The request has succeeded.
   *
   * @param keptToken zero, unless a renewal reports that the voters have lost all grants with
   *     higher tokens
   * @param isForNamesOnly whether a node without a majority has confirmed a renewal, which then
   *     does not count for locks
   */
  record Done(long keptToken, boolean isForNamesOnly) implements RegistryReply {
    public Done(long keptToken) {
      this(keptToken, false);
    }

    public Done() {
      this(0);
    }
  }

  /** For each lease of the request: {@code Done}, {@code Failed} or {@code Pending}. */
  record Renewed(List<RegistryReply> replies) implements RegistryReply {}

  /** This renewal takes longer than others of its request. Repeat it without those. */
  record Pending() implements RegistryReply {}

  /**
   * The fencing token stays the same while the lease owns the name or lock.
   *
   * @param isLone whether a node may have the lease without this grant
   */
  record Granted(long token, boolean isLone) implements RegistryReply {}

  /** The node's record of the lease lacks this name of an {@code Audit}. */
  record Lacks(RegistryRequest.Held held) implements RegistryReply {}

  record Taken(Pid owner) implements RegistryReply {}

  record Found(Optional<Entry> entry) implements RegistryReply {}

  record Members(List<Pid> pids, boolean hasMore) implements RegistryReply {}

  /**
   * The current state of some names of a watch.
   *
   * @param isSynced false until the last part of the snapshot
   * @param session identifies the connection in a reply to {@code Poll}; otherwise zero
   */
  record Changes(List<Entry> registered, List<String> unregistered, boolean isSynced, long session)
      implements RegistryReply {
    public Changes(List<Entry> registered, List<String> unregistered, boolean isSynced) {
      this(registered, unregistered, isSynced, 0);
    }

    public boolean isEmpty() {
      return registered.isEmpty() && unregistered.isEmpty();
    }
  }

  record OfWatches(List<OfWatch> parts) implements RegistryReply {}

  /** The reply is {@code Changes}, or {@code Failed} if the watches have ended. */
  record OfWatch(List<Long> watches, RegistryReply reply) {}

  /** Between nodes: the receiver cannot serve the lease now. */
  record Elsewhere() implements RegistryReply {}

  /**
   * The request has failed.
   *
   * @param detail for people; code decides by the other components
   * @param isCancelled whether a release of the name has ended the wait of an {@code Acquire}
   */
  record Failed(Problem problem, String detail, boolean isCancelled) implements RegistryReply {
    private static final int DETAIL_CHARS_MAX = 4_000;

    public Failed {
      detail = sendable(detail);
    }

    public Failed(Problem problem, String detail) {
      this(problem, detail, false);
    }

    /** A reason can quote user code, so it can be too long for a frame or have lone surrogates. */
    public static String sendable(String reason) {
      return Surrogates.replaceLone(Ascii.truncate(reason, DETAIL_CHARS_MAX, "…"));
    }
  }

  record Entry(String name, Pid owner, Map<String, String> metadata) {
    public Entry {
      // Once, and not for each watch that gets the entry.
      metadata = metadata instanceof PackedMetadata ? metadata : Map.copyOf(metadata);
    }
  }

  /** Only after {@code UNKNOWN} can the request have had an effect. */
  enum Problem {
    UNKNOWN,
    INVALID,
    FORBIDDEN,
    /** The lease has ended, or never existed. */
    ENDED,
    /** A limit or the node's budget is reached. */
    FULL,
    /** Try again, preferably through another node. */
    UNAVAILABLE
  }
}
