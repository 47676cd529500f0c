package io.roster.node.fleet.internal.codec;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.Packed;
import io.roster.net.membership.Membership;
import io.roster.node.common.internal.meters.NodeMeters;
import io.roster.node.fleet.internal.store.StoredArgs;
import io.roster.worker.JobType;
import io.roster.worker.WorkerType;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The worker types that are registered on a node, and the encoding of their values. Thread-safe.
 */
public final class WorkerTypes {

  private static final int STORED_BYTES_MAX = 1 << 20;

  private final Membership membership;
  private final MessageCodec codec;
  private final NodeMeters meters;
  private final int messageBytesMax;
  private final Consumer<WorkerType<?, ?, ?>> onRegistered;

  private final Map<String, WorkerType<?, ?, ?>> types = new ConcurrentHashMap<>();

  public WorkerTypes(
      Membership membership,
      MessageCodec codec,
      NodeMeters meters,
      int messageBytesMax,
      Consumer<WorkerType<?, ?, ?>> onRegistered) {
    this.membership = membership;
    this.codec = codec;
    this.meters = meters;
    this.messageBytesMax = messageBytesMax;
    this.onRegistered = onRegistered;
  }

  /** Adds a type. See {@code Fleet.register}. */
  public void register(WorkerType<?, ?, ?> type) {
    codec.requireEncodable(type);
    var _ = meters.ofType(type.alias()); // a series must exist before it can show a rate
    addOnce(types, type.alias(), type);
    onRegistered.accept(type);
  }

  /** Throws if another worker type or job type has this alias. */
  public static <T> void addOnce(Map<String, T> types, String alias, T type) {
    var known = types.putIfAbsent(alias, type);
    if (known != null && !known.equals(type)) {
      throw new IllegalArgumentException(type + ": already registered on this node");
    }
  }

  public @Nullable WorkerType<?, ?, ?> get(String alias) {
    return types.get(alias);
  }

  public Set<String> aliases() {
    return Collections.unmodifiableSet(types.keySet());
  }

  /** The registered types whose role this node has. */
  public Set<String> runnable() {
    Set<String> roles = membership.self().metadata().roles();
    return types.values().stream()
        .filter(type -> type.role().map(roles::contains).orElse(true))
        .map(WorkerType::alias)
        .collect(Collectors.toUnmodifiableSet());
  }

  /** Whether the type is registered, and has a state that cannot be merged. */
  public boolean isExclusive(String alias) {
    WorkerType<?, ?, ?> type = types.get(alias);
    return type != null && type.merge().isEmpty() && hasState(type);
  }

  private static boolean hasState(WorkerType<?, ?, ?> type) {
    boolean isEmpty =
        type.form().type() instanceof Class<?> state
            && state.isRecord()
            && state.getRecordComponents().length == 0;
    return type.isMovable() && !isEmpty;
  }

  /** The name of a worker of a registered type. See {@code Fleet.worker}. */
  public ProcessName nameOf(WorkerType<?, ?, ?> type, String id) {
    ProcessName name = type.isPerId() ? type.nameOf(id) : new ProcessName(id);
    var known = types.get(type.alias());
    if (known == null || known.isPerId() != type.isPerId()) {
      throw new IllegalArgumentException(
          "expected a module of node %s to register %s %s ids, got: %s"
              .formatted(
                  membership.self().id().name(),
                  type,
                  type.isPerId() ? "with" : "without",
                  types.keySet()));
    }
    return name;
  }

  /** Throws if the arguments of a worker cannot be encoded, or are too large. */
  public ByteString encodeArgs(WorkerType<?, ?, ?> type, Object args) throws CodecException {
    ByteString encoded = codec.encodeValue(type.args(), args);
    int bytes = StoredArgs.decode(encoded).value().size();
    int bytesMax = messageBytesMax - (1 << 20); // leaves room for the rest of a frame
    checkArgument(
        bytes <= bytesMax,
        "expected arguments of at most %s bytes (see roster.message-max), got: %s",
        bytesMax,
        bytes);
    return encoded;
  }

  /** Throws {@link IllegalArgumentException} if the message cannot be stored in a worker's row. */
  public Packed packStored(Object message) {
    try {
      return checkSize(codec.pack(message));
    } catch (CodecException e) {
      throw new IllegalArgumentException("the message cannot be stored: " + e.getMessage(), e);
    }
  }

  /** Like {@link #packStored}, for the message with which a job ends. */
  public Packed packResult(JobType<?, ?> job, Object message) throws CodecException {
    return checkSize(codec.packResult(job, message));
  }

  private Packed checkSize(Packed packed) {
    int bytes = packed.bytes() - packed.layouts().length;
    int bytesMax = Math.min(STORED_BYTES_MAX, messageBytesMax / 2);
    checkArgument(
        bytes <= bytesMax,
        "expected a stored message of at most %s bytes, got: %s",
        bytesMax,
        bytes);
    return packed;
  }

  public MessageCodec codec() {
    return codec;
  }

  /** The size limit of the links. */
  public int messageBytesMax() {
    return messageBytesMax;
  }
}
