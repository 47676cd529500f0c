package io.roster.bench.pekko;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Encodes the counter's request and state without reflection. Pekko creates it. */
public final class DurableSerializer extends SerializerWithStringManifest {

  private static final int IDENTIFIER = 4_711;
  private static final String STATE = "s";
  private static final String REQUEST = "r";

  private final ActorRefResolver refs;

  public DurableSerializer(ExtendedActorSystem system) {
    refs = ActorRefResolver.get(Adapter.toTyped(system));
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object value) {
    return value instanceof DurableCounter.State ? STATE : REQUEST;
  }

  @Override
  public byte[] toBinary(Object value) {
    return value instanceof DurableCounter.State state
        ? state.encode()
        : refs.toSerializationFormat(((DurableCounter.Increment) value).replyTo()).getBytes(UTF_8);
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) {
    return manifest.equals(STATE)
        ? DurableCounter.State.decode(bytes)
        : new DurableCounter.Increment(refs.resolveActorRef(new String(bytes, UTF_8)));
  }
}
