package io.roster.net.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Alias;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.RandomValues.Declared;
import io.roster.net.internal.codec.LocalCodec;
import io.roster.net.internal.codec.Snapshot;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Storing, sending and copying change nothing that a program can observe. {@code -Dcodec.seed=S}
 * sets the first seed, and {@code -Dcodec.seeds=N} their number.
 */
@Timeout(600)
class FidelityPropertyTest {

  private static final long FIRST = Long.getLong("codec.seed", 1);
  private static final long SEEDS = Long.getLong("codec.seeds", 500);
  private static final int BYTES_MAX = 1 << 26;

  @SuppressWarnings("unchecked") // it throws no other checked exception
  private final LocalCodec<CodecException> local = RandomValues.TYPES.unwrap(LocalCodec.class);

  private interface Property {
    void check(long seed) throws Exception;
  }

  private static void forAllSeeds(Property property) {
    System.out.printf("-Dcodec.seed=%d -Dcodec.seeds=%d%n", FIRST, SEEDS);
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      try {
        property.check(seed);
      } catch (Exception | AssertionError e) {
        throw new AssertionError("failed with -Dcodec.seed=" + seed + " -Dcodec.seeds=1", e);
      }
    }
  }

  private static Object message(long seed) {
    var values = new RandomValues(seed, false);
    return seed % 2 == 0 ? values.declared(1) : values.any(3);
  }

  private static void assertSame(List<Object> found, List<Object> expected) {
    for (int i = 0; i < Math.min(found.size(), expected.size()); i++) {
      if (!found.get(i).equals(expected.get(i))
          && !expected.get(i).equals(new Observer.Promise(null))) {
        assertThat(found.subList(Math.max(0, i - 8), i + 1))
            .isEqualTo(expected.subList(Math.max(0, i - 8), i + 1));
      }
    }
    assertThat(found.size()).isEqualTo(expected.size());
  }

  private static ReplyTo<?> noReplies(Alias alias) {
    throw new AssertionError("expected no reply handle, got: " + alias);
  }

  @Test
  void a_loaded_state_behaves_as_the_stored_one() {
    forAllSeeds(
        seed -> {
          Declared state = new RandomValues(seed, true).declared(1);
          Snapshot first = local.snapshot(Declared.class, state, null, BYTES_MAX, null);
          Snapshot second = local.snapshot(Declared.class, state, first, BYTES_MAX, null);
          List<Object> expected = Observer.use(state);

          assertThat(second.bytes()).isEqualTo(first.bytes());
          assertThat(second.size()).isEqualTo(second.bytes().size());
          assertSame(Observer.use(load(Declared.class, second)), expected);
        });
  }

  @Test
  void a_snapshot_sees_every_change_since_the_previous_one() {
    forAllSeeds(
        seed -> {
          var values = new RandomValues(seed, true);
          Object state = List.of(values.any(2), values.any(2), values.any(2));
          Snapshot previous = local.snapshot(Object.class, state, null, BYTES_MAX, null);
          var _ = Observer.use(state);

          Snapshot next;
          try {
            next = local.snapshot(Object.class, state, previous, BYTES_MAX, null);
          } catch (CodecException e) {
            assertThat(e).hasRootCauseInstanceOf(ClassCastException.class); // text among numbers
            return;
          }

          assertThat(next.bytes())
              .isEqualTo(local.snapshot(Object.class, state, null, BYTES_MAX, null).bytes());
        });
  }

  private Object load(Class<?> type, Snapshot snapshot) throws CodecException {
    return local.loadState(type, snapshot.bytes(), FidelityPropertyTest::noReplies);
  }

  @Test
  void a_received_message_behaves_as_the_sent_one() {
    forAllSeeds(
        seed -> {
          Object sent = message(seed);
          Encoded encoded = RandomValues.TYPES.encode(sent);

          Object received =
              RandomValues.TYPES.decode(
                  encoded.type(), encoded.value(), FidelityPropertyTest::noReplies);

          assertSame(Observer.use(received), Observer.use(sent));
        });
  }

  @Test
  void an_isolated_message_behaves_as_the_original_did_when_it_was_sent() {
    forAllSeeds(
        seed -> {
          Object sent = message(seed);

          Object isolated = local.isolate(sent);
          List<Object> expected = Observer.use(sent);

          assertSame(Observer.use(isolated), expected);
        });
  }
}
