package io.roster.node.hazelcast.internal;

import io.roster.core.identity.ProcessName;
import java.io.IOException;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The values ({@code V}), operations ({@code O}) and results ({@code A}) of a Hazelcast map.
 *
 * @param batchType the type id in {@link TypeIds}
 * @param size estimates the bytes of a large operation
 * @param isTombstone selects the values that expire
 * @param join merges two copies after a split
 * @param unavailable the result of an operation that had no effect
 * @param indeterminate the result of an operation that may have had an effect
 */
public record MapSchema<V, O, A>(
    int batchType,
    Codec<V> values,
    Codec<O> operations,
    Codec<A> answers,
    Function<O, ProcessName> key,
    ToLongFunction<O> size,
    BiFunction<O, Optional<V>, Change<V, A>> rule,
    Predicate<V> isTombstone,
    BinaryOperator<V> join,
    Function<String, A> unavailable,
    Function<String, A> indeterminate) {

  public record Codec<T>(Function<T, byte[]> encoder, Decoder<T> decoder) {

    public byte[] encode(T value) {
      return encoder.apply(value);
    }

    public T decode(byte[] bytes) throws IOException {
      try {
        return decoder.decode(bytes);
      } catch (Exception e) {
        throw new IOException(e);
      }
    }
  }

  @FunctionalInterface
  public interface Decoder<T> {
    T decode(byte[] bytes) throws Exception;
  }

  /** {@code next} is empty if the value is unchanged. */
  public record Change<V, A>(Optional<V> next, A answer) {}
}
