package io.roster.net.codec.internal.type;

import com.google.common.collect.Maps;
import com.google.protobuf.WireFormat;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireWriter;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes identifiers as in {@code identity.proto}, and times as protobuf's {@code Timestamp} and
 * {@code Duration}.
 */
public enum IdentityCodecs implements MessageBody {
  NODE_ID(NodeId.class),
  PID(Pid.class),
  REF(Ref.class),
  ALIAS(Alias.class),
  NAMED(Named.class),
  REPLY(ReplyTo.class),
  INSTANT(Instant.class),
  DURATION(Duration.class);

  public static final Map<Class<?>, IdentityCodecs> BY_TYPE =
      Maps.uniqueIndex(List.of(values()), codec -> codec.type);

  private static final int NODE_NAME = (1 << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int NODE_INCARNATION = (2 << 3) | WireFormat.WIRETYPE_FIXED64;
  private static final int FIRST_BYTES = (1 << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int SECOND_BYTES = (2 << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;
  private static final int FIRST_NUMBER = (1 << 3) | WireFormat.WIRETYPE_VARINT;
  private static final int SECOND_NUMBER = (2 << 3) | WireFormat.WIRETYPE_VARINT;

  private final Class<?> type;

  IdentityCodecs(Class<?> type) {
    this.type = type;
  }

  // BiFunction would box the numbers.
  private interface IdFactory<T> {
    T apply(NodeId node, long number);
  }

  private interface TimeFactory {
    Object apply(long seconds, long nanos);
  }

  @Override
  public void writeBody(WireWriter out, Object value) throws CodecException {
    switch (this) {
      case NODE_ID -> writeNode(out, (NodeId) value);
      case PID -> writeNumbered(out, ((Pid) value).node(), ((Pid) value).serial());
      case REF -> writeNumbered(out, ((Ref) value).node(), ((Ref) value).id());
      case ALIAS -> writeNumbered(out, ((Alias) value).node(), ((Alias) value).id());
      case NAMED -> writeNamed(out, (Named) value);
      case REPLY -> {
        var alias = ((ReplyTo<?>) value).alias();
        out.setReply((ReplyTo<?>) value);
        if (!out.isCanonical()) {
          writeNumbered(out, alias.node(), alias.id());
        }
      }
      case INSTANT -> {
        var instant = (Instant) value;
        writeTime(out, instant.getEpochSecond(), instant.getNano());
      }
      case DURATION -> {
        var duration = (Duration) value;
        writeTime(out, duration.getSeconds(), duration.getNano());
      }
    }
  }

  @Override
  public Object readBody(WireReader in) throws CodecException, IOException {
    return switch (this) {
      case NODE_ID -> readNode(in);
      case PID -> readNumbered(in, Pid::new);
      case REF -> readNumbered(in, Ref::new);
      case ALIAS -> readNumbered(in, Alias::new);
      case NAMED -> readNamed(in);
      case REPLY -> in.replies().replyTo(readNumbered(in, Alias::new));
      case INSTANT -> readTime(in, Instant::ofEpochSecond);
      case DURATION -> readTime(in, Duration::ofSeconds);
    };
  }

  @Override
  public boolean isImmutable() {
    return true;
  }

  private static void writeNamed(WireWriter out, Named named) throws CodecException {
    out.varint(FIRST_BYTES);
    out.string(named.name().value());
    out.varint(SECOND_BYTES);
    out.string(named.node().value());
  }

  private static Named readNamed(WireReader in) throws IOException {
    String name = "";
    String node = "";
    for (int tag = in.in().readTag(); tag != 0; tag = in.in().readTag()) {
      switch (tag) {
        case FIRST_BYTES -> name = in.in().readStringRequireUtf8();
        case SECOND_BYTES -> node = in.in().readStringRequireUtf8();
        default -> in.in().skipField(tag);
      }
    }
    return new Named(new ProcessName(name), new NodeName(node));
  }

  private static NodeId readNode(WireReader in) throws IOException {
    String name = "";
    long incarnation = 0;
    for (int tag = in.in().readTag(); tag != 0; tag = in.in().readTag()) {
      switch (tag) {
        case NODE_NAME -> name = in.in().readStringRequireUtf8();
        case NODE_INCARNATION -> incarnation = in.in().readFixed64();
        default -> in.in().skipField(tag);
      }
    }
    return new NodeId(new NodeName(name), incarnation);
  }

  private static void writeNode(WireWriter out, NodeId node) throws CodecException {
    out.varint(NODE_NAME);
    out.string(node.name().value());
    out.varint(NODE_INCARNATION);
    out.fixed64(node.incarnation());
  }

  private static void writeNumbered(WireWriter out, NodeId node, long number)
      throws CodecException {
    out.varint(FIRST_BYTES);
    NODE_ID.write(out, node);
    out.varint(SECOND_NUMBER);
    out.varint(number);
  }

  private static <T> T readNumbered(WireReader in, IdFactory<T> create)
      throws CodecException, IOException {
    @Nullable Object node = null;
    long number = 0;
    for (int tag = in.in().readTag(); tag != 0; tag = in.in().readTag()) {
      switch (tag) {
        case FIRST_BYTES -> node = NODE_ID.read(in);
        case SECOND_NUMBER -> number = in.in().readUInt64();
        default -> in.in().skipField(tag);
      }
    }
    if (node instanceof NodeId id) {
      return create.apply(id, number);
    }
    throw new CodecException(Kind.MALFORMED, "expected a node, got none");
  }

  private static void writeTime(WireWriter out, long seconds, int nanos) throws CodecException {
    out.varint(FIRST_NUMBER);
    out.varint(seconds);
    out.varint(SECOND_NUMBER);
    out.varint(nanos);
  }

  private static Object readTime(WireReader in, TimeFactory create) throws IOException {
    long seconds = 0;
    long nanos = 0;
    for (int tag = in.in().readTag(); tag != 0; tag = in.in().readTag()) {
      switch (tag) {
        case FIRST_NUMBER -> seconds = in.in().readInt64();
        case SECOND_NUMBER -> nanos = in.in().readInt64();
        default -> in.in().skipField(tag);
      }
    }
    return create.apply(seconds, nanos);
  }
}
