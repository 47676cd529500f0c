package io.roster.net.wire;

import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.TypeCodec;

/**
 * Encodes the registry's requests, replies and log like the messages of users. So a record keeps
 * its name, and gains components only at its end.
 */
public final class RegistryWire<T> {
  private static final MessageTypes TYPES = MessageTypes.standard();
  public static final RegistryWire<RegistryRequest> REQUESTS =
      new RegistryWire<>(RegistryRequest.class);
  public static final RegistryWire<RegistryReply> REPLIES = new RegistryWire<>(RegistryReply.class);

  private final Class<T> type;
  private final TypeCodec codec;

  public RegistryWire(Class<T> type) {
    this(type, TYPES);
  }

  public RegistryWire(Class<T> type, MessageTypes types) {
    this.type = type;
    codec = types.codecOf(type);
  }

  static boolean isRenewal(ByteString bytes) {
    try {
      RegistryRequest request = REQUESTS.decode(bytes);
      return request instanceof RegistryRequest.Renew
          || request instanceof RegistryRequest.RenewAll;
    } catch (WireException e) {
      return false;
    }
  }

  /** Throws {@link IllegalArgumentException} for a value that cannot be encoded. */
  public ByteString encode(T value) {
    try {
      return codec.encode(value);
    } catch (CodecException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  public T decode(ByteString bytes) throws WireException {
    try {
      return type.cast(codec.decode(bytes, IdentityWire.NO_REPLIES));
    } catch (CodecException e) {
      throw new WireException("malformed or unknown registry message: " + e.getMessage(), e);
    }
  }

  /** Throws {@link IllegalArgumentException}, because a node that skips an entry would diverge. */
  public T decodeLogged(ByteString bytes) {
    try {
      return type.cast(codec.decode(bytes, IdentityWire.NO_REPLIES));
    } catch (CodecException e) {
      throw new IllegalArgumentException("cannot read the voters' log: " + e.getMessage(), e);
    }
  }
}
