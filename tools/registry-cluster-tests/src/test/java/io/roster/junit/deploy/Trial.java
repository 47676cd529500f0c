package io.roster.junit.deploy;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Encoded;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.codec.LocalCodec;
import io.roster.net.internal.codec.PartlyKnown;
import io.roster.net.internal.codec.Snapshot;
import io.roster.net.internal.mail.Packed;
import java.util.ArrayList;
import java.util.Optional;

/** Passes random values between two versions of a type, and finds the worst that happens. */
final class Trial {

  private static final int VALUES = 100;

  /** From best to worst. */
  enum Harm {
    NONE,
    /** The old code refuses, misreads or loses a value that only the new type can have. */
    OLD_FAILS_ON_NEW_VALUES,
    /** It does so even if the new code has only written again what it got from the old. */
    OLD_FAILS,
    NEW_FAILS
  }

  record Finding(Harm harm, String evidence) {}

  private static final class Misread extends Exception {
    Misread(Object written, Object read) {
      super("wrote " + written + ", and read " + read);
    }
  }

  private record Row(ByteString state, ByteString layout) {}

  private record Code(Class<?> root, MessageTypes types) {

    Code(Class<?> root) {
      this(root, MessageTypes.builder().register("root", root).build());
    }

    @SuppressWarnings("unchecked") // it throws no other checked exception
    LocalCodec<CodecException> local() {
      return types.unwrap(LocalCodec.class);
    }

    Row store(Object state, Optional<PartlyKnown> unknown) throws CodecException {
      Snapshot next = local().snapshot(root, state, unknown.orElse(null), 1 << 26, null);
      return new Row(
          next.bytes(), next instanceof PartlyKnown it ? it.layout() : local().layoutOf(root));
    }

    /** Refuses what a worker would not start with. */
    Object load(Row row) throws CodecException {
      local().checkLayout(root, row.layout());
      var _ = local().findUnknown(root, row.state(), row.layout());
      return local().loadState(root, row.state(), Trial::noReplies);
    }

    /** As a handler does that returns a new record with the same components. */
    Row rewrite(Row row) throws CodecException {
      Object state = load(row);
      Object copy = Samples.newRecord(state.getClass(), Meaning.partsOf(state).values().stream());
      var unknown = local().findUnknown(root, row.state(), row.layout());
      return store(copy, unknown.map(it -> it.decodedAs(state, false)));
    }
  }

  private interface Passage {
    /** Returns the value as {@code to} has it. */
    Object pass(Code from, Code to, Object value) throws CodecException, Misread;
  }

  private final Code old;
  private final Code current;
  private final long seed;

  Trial(Class<?> old, Class<?> current, long seed) {
    this.old = new Code(old);
    this.current = new Code(current);
    this.seed = seed;
  }

  /** The old code also writes each state of the new code again, which must then find it whole. */
  Finding asState() {
    return run(
        (from, to, state) -> {
          Row row = from.store(state, Optional.empty());
          Object read = requireKept(state, to.load(row));
          Row rewritten = to.rewrite(row);
          var _ =
              to.equals(old)
                  ? requireKept(state, from.load(rewritten))
                  : requireKept(read, to.load(rewritten));
          return read;
        });
  }

  /** Each message is sent directly, and stored as by a timer. */
  Finding asMessage() {
    return run(
        (from, to, message) -> {
          Packed packed = from.local().pack(message);
          var _ = to.local().loadMessage(packed, Trial::noReplies);
          Encoded sent = from.types().encode(message);
          return requireKept(
              message, to.types().decode(sent.type(), sent.value(), Trial::noReplies));
        });
  }

  private Finding run(Passage passage) {
    var samples = new Samples(seed);
    var upgraded = new ArrayList<Object>();
    Harm harm = Harm.NEW_FAILS;
    try {
      for (int i = 0; i < VALUES; i++) {
        upgraded.add(passage.pass(old, current, samples.of(old.root())));
      }
      harm = Harm.OLD_FAILS;
      for (Object value : upgraded) {
        var _ = passage.pass(current, old, Samples.copyOf(value));
      }
      harm = Harm.OLD_FAILS_ON_NEW_VALUES;
      for (int i = 0; i < VALUES; i++) {
        var _ = passage.pass(current, old, samples.of(current.root()));
      }
      return new Finding(Harm.NONE, "");
    } catch (CodecException | Misread e) {
      return new Finding(harm, e.toString());
    }
  }

  private static Object requireKept(Object written, Object read) throws Misread {
    if (!Meaning.isKept(written, read)) {
      throw new Misread(written, read);
    }
    return read;
  }

  private static ReplyTo<?> noReplies(Alias alias) {
    throw new AssertionError("expected no reply handle, got: " + alias);
  }
}
