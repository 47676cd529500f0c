package io.roster.node.hazelcast;

import io.roster.core.identity.ProcessName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * What the entries of a Hazelcast map are and how they change. Members store and exchange all of it
 * as bytes.
 *
 * @param <V> a value
 * @param <O> an operation on one value
 * @param <A> the answer to an operation
 * @param batchType the number of a {@link Batch} of these operations among {@link Serializables}
 * @param key the entry that an operation changes
 * @param size roughly how many bytes an operation has, if it can be a large one
 * @param isTombstone whether a value only tells that something is over, so that it expires
 * @param join what becomes of two copies of a value when clusters merge
 */
record Schema<V, O, A>(
    int batchType,
    Codec<V> values,
    Codec<O> operations,
    Codec<A> answers,
    Function<O, ProcessName> key,
    ToLongFunction<O> size,
    Rule<V, O, A> rule,
    Predicate<V> isTombstone,
    BinaryOperator<V> join) {

  /** From values to bytes and back. */
  record Codec<T>(Function<T, byte[]> encoder, Decoder<T> decoder) {

    byte[] encode(T value) {
      return encoder.apply(value);
    }

    T decode(byte[] bytes) throws IOException {
      try {
        return decoder.decode(bytes);
      } catch (Exception e) {
        throw new IOException(e);
      }
    }
  }

  /** From bytes to a value. */
  @FunctionalInterface
  interface Decoder<T> {
    T decode(byte[] bytes) throws Exception;
  }

  /** What an operation does to a value. */
  @FunctionalInterface
  interface Rule<V, O, A> {
    Change<V, A> apply(O operation, Optional<V> present);
  }

  /** The next value, if it changes, and the answer. */
  record Change<V, A>(Optional<V> next, A answer) {}

  /** The next value, if it changes, and the encoded answers. */
  record Update<V>(Optional<V> next, List<byte[]> answers) {}

  /** Applies operations in their order. */
  Update<V> update(byte @Nullable [] stored, List<O> requested) throws IOException {
    Optional<V> present = stored == null ? Optional.empty() : Optional.of(values.decode(stored));
    Optional<V> next = Optional.empty();
    var given = new ArrayList<byte[]>(requested.size());
    for (O operation : requested) {
      var change = rule.apply(operation, next.or(() -> present));
      next = change.next().isPresent() ? change.next() : next;
      given.add(answers.encode(change.answer()));
    }
    return new Update<>(next, given);
  }

  /** Joins two copies of a value. */
  byte[] join(byte[] one, byte[] other) throws IOException {
    return values.encode(join.apply(values.decode(one), values.decode(other)));
  }
}
