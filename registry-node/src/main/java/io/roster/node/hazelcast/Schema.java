package io.roster.node.hazelcast;

import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.upgrade.format.RecordAnswer;
import io.roster.node.fleet.internal.upgrade.format.RecordOperation;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord;
import io.roster.node.fleet.internal.upgrade.format.WorkerRecord.Status;
import io.roster.node.fleet.internal.upgrade.wire.RecordWire;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import io.roster.node.names.wire.StoreCodec;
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
 * @param batchType the type id in {@link Serializables}
 * @param size estimates the bytes of a large operation
 * @param isTombstone selects the values that expire
 * @param join merges two copies after a split
 * @param unavailable the result of an operation that had no effect
 * @param indeterminate the result of an operation that may have had an effect
 */
record Schema<V, O, A>(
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

  @FunctionalInterface
  interface Decoder<T> {
    T decode(byte[] bytes) throws Exception;
  }

  /** {@code next} is empty if the value is unchanged. */
  record Change<V, A>(Optional<V> next, A answer) {}

  byte[] join(byte[] one, byte[] other) throws IOException {
    return values.encode(join.apply(values.decode(one), values.decode(other)));
  }

  static final Schema<StoredName, StoreOperation, StoreAnswer> NAMES =
      new Schema<>(
          Serializables.NAME_BATCH,
          new Codec<>(StoreCodec::encode, StoreCodec::decodeStored),
          new Codec<>(StoreCodec::encode, StoreCodec::decodeOperation),
          new Codec<>(StoreCodec::encode, StoreCodec::decodeAnswer),
          StoreOperation::name,
          _ -> 0,
          (operation, current) -> {
            var applied = operation.apply(current);
            return new Change<>(applied.next(), applied.answer());
          },
          stored -> !stored.isHeld(),
          StoredName::join,
          StoreAnswer.Unavailable::new,
          StoreAnswer.Indeterminate::new);

  static final Schema<WorkerRecord, RecordOperation, RecordAnswer> RECORDS =
      new Schema<>(
          Serializables.RECORD_BATCH,
          new Codec<>(RecordWire::encode, RecordWire::decodeRecord),
          new Codec<>(RecordWire::encode, RecordWire::decodeOperation),
          new Codec<>(RecordWire::encode, RecordWire::decodeAnswer),
          RecordOperation::name,
          Schema::estimateSize,
          (operation, current) -> {
            var applied = operation.apply(current);
            return new Change<>(applied.next(), applied.answer());
          },
          record -> record.status() == Status.ENDED,
          WorkerRecord::join,
          RecordAnswer.Unavailable::new,
          RecordAnswer.Indeterminate::new);

  private static long estimateSize(RecordOperation operation) {
    return switch (operation) {
      case RecordOperation.Write write -> write.change().insertedBytes();
      case RecordOperation.Restore(WorkerRecord record) ->
          record.state().map(state -> (long) state.size()).orElse(0L);
      case RecordOperation.Open _,
          RecordOperation.Confirm _,
          RecordOperation.Close _,
          RecordOperation.Discard _ ->
          0;
    };
  }
}
