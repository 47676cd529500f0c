package io.roster.net.codec;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException.Kind;
import io.roster.net.codec.internal.Copier;
import io.roster.net.codec.internal.LossyState;
import io.roster.net.codec.internal.MessageBody;
import io.roster.net.codec.internal.Shape;
import io.roster.net.codec.internal.SharedParts;
import io.roster.net.codec.internal.StatePart;
import io.roster.net.codec.internal.StateWriter;
import io.roster.net.codec.internal.WireReader;
import io.roster.net.codec.internal.WireReader.Source;
import io.roster.net.codec.internal.WireWriter;
import io.roster.net.codec.internal.layout.LayoutCheck;
import io.roster.net.codec.internal.layout.MessageLayouts;
import io.roster.net.codec.internal.layout.WiderState;
import io.roster.net.codec.internal.type.AliasTable;
import io.roster.net.codec.internal.type.UserCode;
import io.roster.net.internal.codec.Conversion;
import io.roster.net.internal.codec.LocalCodec;
import io.roster.net.internal.codec.PartlyKnown;
import io.roster.net.internal.codec.Snapshot;
import io.roster.net.internal.mail.Packed;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Copies messages within a node, and stores and loads states. */
final class LocalValues implements LocalCodec<CodecException> {

  private final AliasTable table;
  private final MessageLayouts messages;
  private final WiderMessages widerMessages;
  private final Map<Type, TypeCodec> codecs = new ConcurrentHashMap<>();
  private final Map<Type, LayoutCheck> layouts = new ConcurrentHashMap<>();

  LocalValues(AliasTable table, WiderMessages widerMessages) {
    this.table = table;
    this.widerMessages = widerMessages;
    messages = new MessageLayouts(table);
  }

  @Override
  public Object isolate(Object value) {
    var entry = table.find(value.getClass());
    if (entry == null || entry.body().isImmutable()) {
      return value;
    }
    try {
      Object copy = table.dynamic().copy(new Copier(), value);
      widerMessages.onCopy(value, copy);
      return copy;
    } catch (CodecException | RuntimeException | StackOverflowError e) {
      return value;
    }
  }

  @Override
  public Snapshot snapshot(
      Type type,
      Object state,
      @Nullable Snapshot previous,
      int bytesMax,
      @Nullable Function<Object, ?> onLoad)
      throws CodecException {
    Snapshot last = previous instanceof PartlyKnown.Receiving it ? it.state() : previous;
    List<Object> received =
        previous instanceof PartlyKnown.Receiving it ? it.messages() : List.of();
    Snapshot known = snapshotOfKnown(type, state, last, bytesMax, onLoad);
    if (!(last instanceof WiderState wider)) {
      return known;
    }
    Snapshot whole = wider.next(known, state, onLoad != null, received);
    if (whole.size() > bytesMax) {
      throw new CodecException(
          Kind.LIMIT,
          "expected a state of at most %d bytes, got more with the components that this code does not know"
              .formatted(bytesMax));
    }
    return whole;
  }

  private static @Nullable Snapshot knownOf(@Nullable Snapshot snapshot) {
    return snapshot instanceof WiderState wider ? wider.known() : snapshot;
  }

  @SuppressWarnings("ReferenceEquality") // equality would take as long as encoding
  private Snapshot snapshotOfKnown(
      Type type,
      Object state,
      @Nullable Snapshot previous,
      int bytesMax,
      @Nullable Function<Object, ?> onLoad)
      throws CodecException {
    StatePart before =
        switch (knownOf(previous)) {
          case StatePart part -> part;
          case LossyState lossy -> lossy.encoded();
          case null, default -> null;
        };
    if (before != null
        && before.origin != null
        && before.origin.value() == state
        && before.size() <= bytesMax) {
      return before;
    }
    MessageBody body = codecOf(type).body();
    var shared = new SharedParts(previous instanceof WiderState it ? it.firstSharedId() : 0);
    var writer = new StateWriter(bytesMax, before, shared);
    StatePart snapshot = writer.write(body, Shape.requireValue(state, "a state"));
    if (!shared.isEmpty()) {
      // The first occurrence of a shared object needs a mark too.
      snapshot = new StateWriter(bytesMax, snapshot, shared).write(body, state);
    }

    if (!writer.losses().isEmpty()) {
      return new LossyState(snapshot, writer.losses());
    }
    if ((onLoad != null || writer.needsLoadCheck()) && !isSame(snapshot, before)) {
      checkLoad(body, state, snapshot.origin != null, onLoad);
    }
    return snapshot;
  }

  @Override
  public void checkLosses(
      Type type,
      Snapshot snapshot,
      Function<Alias, ReplyTo<?>> replies,
      UnaryOperator<Object> onLoad)
      throws CodecException {
    if (!(knownOf(snapshot) instanceof LossyState lossy)) {
      return;
    }
    var lost = LinkedHashMultiset.create(lossy.losses());
    Object loaded;
    try {
      loaded = onLoad.apply(loadState(type, lossy.bytes(), replies));
    } catch (Throwable e) {
      throw UserCode.failure("loading it again", Kind.NOT_ENCODABLE, e);
    }
    if (snapshot(type, loaded, null, Integer.MAX_VALUE, null) instanceof LossyState rebuilt
        && rebuilt.size() == lossy.size()) {
      rebuilt.losses().forEach(lost::remove);
    }
    if (!lost.isEmpty()) {
      throw lost.iterator().next().refusal();
    }
  }

  private static boolean isSame(StatePart snapshot, @Nullable StatePart before) {
    return before != null
        && snapshot.children.isEmpty()
        && snapshot.size() == before.size()
        && snapshot.bytes().equals(before.bytes());
  }

  /** A copy runs the same constructors as decoding does, but skips the immutable parts. */
  private static void checkLoad(
      MessageBody body, Object state, boolean isImmutable, @Nullable Function<Object, ?> onLoad)
      throws CodecException {
    try {
      Object copy = isImmutable ? state : Copier.copyForLoadCheck(body, state);
      if (onLoad != null) {
        requireNonNull(onLoad.apply(copy), "the stored form was converted to null");
      }
    } catch (Throwable e) {
      throw UserCode.failure("loading it again", Kind.NOT_ENCODABLE, e);
    }
  }

  @Override
  public Object loadState(Type type, ByteString bytes, Function<Alias, ReplyTo<?>> replies)
      throws CodecException {
    return codecOf(type).read(new WireReader(bytes, replies::apply, Source.STATE));
  }

  @Override
  public Object loadValue(Type type, ByteString bytes, Function<Alias, ReplyTo<?>> replies)
      throws CodecException {
    return codecOf(type).read(new WireReader(bytes, replies::apply, Source.STORED_MESSAGE));
  }

  @Override
  public ByteString layoutOf(Type type) {
    return checkOf(type).bytes();
  }

  @Override
  public void checkLayout(Type type, ByteString layout) throws CodecException {
    if (!layout.isEmpty()) {
      checkOf(type).requireReadable(layout);
    }
  }

  @Override
  public Optional<PartlyKnown> findUnknown(Type type, ByteString state, ByteString layout)
      throws CodecException {
    return WiderState.of(table, checkOf(type), state, layout);
  }

  TypeCodec codecOf(Type type) {
    TypeCodec known = codecs.get(type);
    return known != null
        ? known
        : codecs.computeIfAbsent(type, it -> new TypeCodec(it.getTypeName(), table.newBody(it)));
  }

  private LayoutCheck checkOf(Type type) {
    LayoutCheck known = layouts.get(type);
    return known != null
        ? known
        : layouts.computeIfAbsent(
            type, absent -> new LayoutCheck(type.getTypeName(), codecOf(type).body()));
  }

  @Override
  public Packed pack(@Nullable Object message) throws CodecException {
    Object value = Shape.requireValue(message, "a message");
    var entry = table.entryOf(value);
    return messages.pack(entry.alias(), entry.body(), value);
  }

  @Override
  public Packed pack(Type type, Object value) throws CodecException {
    return messages.pack("", codecOf(type).body(), value);
  }

  @Override
  public Object loadMessage(Packed message, Function<Alias, ReplyTo<?>> replies)
      throws CodecException {
    MessageBody body = table.entryOf(message.type()).body();
    messages.check(message.type(), body, message.layouts());
    ByteString value = UnsafeByteOperations.unsafeWrap(message.value());
    return TypeCodec.read(
        message.type(), body, new WireReader(value, replies::apply, Source.PACKED));
  }

  @Override
  public void checkPacked(Type type, byte[] stored) throws CodecException {
    messages.check(type.getTypeName(), codecOf(type).body(), stored);
  }

  @Override
  public Object loadReply(Packed reply, Type declared, Function<Alias, ReplyTo<?>> replies)
      throws CodecException {
    var in = new WireReader(ByteString.copyFrom(reply.value()), replies::apply, Source.PACKED);
    MessageBody body = table.declared(declared).entryOf(reply.type(), in).body();
    messages.checkParts(reply, "", body);
    in.setAliasCheck((alias, part) -> messages.checkParts(reply, alias, part));
    return widerMessages.read(reply.type(), body, in, WiderMessages.Origin.REPLY);
  }

  @Override
  public long fingerprint(Object message) throws CodecException {
    return hash(WireWriter.canonical(false), message);
  }

  @Override
  public long callersFingerprint(Object message) {
    try {
      return hash(WireWriter.canonical(true), message);
    } catch (CodecException e) {
      return 0;
    }
  }

  private long hash(WireWriter out, Object message) throws CodecException {
    table.dynamic().writeWhole(out, message);
    return Hashing.farmHashFingerprint64().hashBytes(out.cut(0)).asLong();
  }

  @Override
  public Optional<Conversion> addedCodecOf(Class<?> type) {
    return table.addedCodecOf(type);
  }
}
