package io.roster.net.internal.codec;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.mail.Packed;
import java.lang.reflect.Type;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Copies, stores and loads values that need no protection against a hostile sender. Get it from
 * {@code MessageTypes.unwrap}. Thread-safe.
 *
 * @param <E> {@code CodecException}, whose package depends on this one
 */
public interface LocalCodec<E extends Exception> {

  /**
   * The value as it is now. Returns the same instance if it is deeply immutable or if a part of it
   * has no codec. Otherwise returns a copy that shares the immutable parts. Never throws.
   */
  Object isolate(Object value);

  /**
   * Encodes a state for {@link #loadState}. {@link #checkLosses} must follow.
   *
   * @param previous its immutable parts are not encoded again. If it is {@link PartlyKnown}, so is
   *     the result, which has its unknown components
   * @param onLoad user code that will receive the loaded value; it is tried on a copy
   * @throws E if the state cannot be loaded, is larger than {@code bytesMax}, or has no sure place
   *     for an unknown component
   */
  Snapshot snapshot(
      Type type,
      Object state,
      @Nullable Snapshot previous,
      int bytesMax,
      @Nullable Function<Object, ?> onLoad)
      throws E;

  /**
   * Throws if a loaded state would lack something, such as a comparator, that no record's
   * constructor, codec or {@code onLoad} rebuilds.
   *
   * @param onLoad converts a loaded value as its user does, and back
   */
  void checkLosses(
      Type type,
      Snapshot snapshot,
      Function<Alias, ReplyTo<?>> replies,
      UnaryOperator<Object> onLoad)
      throws E;

  /** Decodes a state, without the limits for untrusted input. */
  Object loadState(Type type, ByteString bytes, Function<Alias, ReplyTo<?>> replies) throws E;

  /** Decodes the result of {@code TypeCodec.encode}, without the limits for untrusted input. */
  Object loadValue(Type type, ByteString bytes, Function<Alias, ReplyTo<?>> replies) throws E;

  /** A short description of how a state of this type is encoded, to be stored with it. Cached. */
  ByteString layoutOf(Type type);

  /**
   * Throws if a state that was stored with {@code layout} would be misread as this type, and names
   * the component. Also throws if the layout is damaged. An empty layout is not checked, nor is the
   * content of a protobuf message or of a value that is declared as {@code Object}.
   */
  void checkLayout(Type type, ByteString layout) throws E;

  /**
   * Makes a stored state the {@code previous} of the next {@link #snapshot}, if it has components
   * that this type lacks. Call it after {@link #loadState} has succeeded.
   *
   * @throws E if they cannot be kept, because they are in the elements of a collection
   */
  Optional<PartlyKnown> findUnknown(Type type, ByteString state, ByteString layout) throws E;

  /** Encodes a message to be stored, with the layouts of the types that it uses. */
  Packed pack(@Nullable Object message) throws E;

  /** The same for {@link #loadValue}. The result has no alias. */
  Packed pack(Type type, Object value) throws E;

  /** Checks and decodes a stored message. It does not change the array. */
  Object loadMessage(Packed message, Function<Alias, ReplyTo<?>> replies) throws E;

  /** Like {@link #checkLayout}, for the layouts from {@link #pack(Type, Object)}. */
  void checkPacked(Type type, byte[] layouts) throws E;

  /**
   * Checks and decodes a stored reply.
   *
   * @param declared see {@code MessageTypes.replyTypeOf}
   */
  Object loadReply(Packed reply, Type declared, Function<Alias, ReplyTo<?>> replies) throws E;

  /**
   * A hash of a message without its reply handles, which is the same on every node. It is stored.
   */
  long fingerprint(Object message) throws E;

  /**
   * Like {@link #fingerprint}, and no appended component changes it while that has its default.
   * Zero if the message cannot be encoded.
   */
  long callersFingerprint(Object message);

  /** The codec that a module has added for {@code type} or one of its supertypes. */
  Optional<Conversion> addedCodecOf(Class<?> type);
}
