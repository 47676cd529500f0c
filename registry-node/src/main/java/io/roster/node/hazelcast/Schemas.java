package io.roster.node.hazelcast;

import io.roster.node.fleet.internal.record.RecordAnswer;
import io.roster.node.fleet.internal.record.RecordOperation;
import io.roster.node.fleet.internal.record.WorkerRecord;
import io.roster.node.fleet.internal.record.WorkerRecord.Status;
import io.roster.node.fleet.internal.wire.StoreWire;
import io.roster.node.hazelcast.Schema.Change;
import io.roster.node.hazelcast.Schema.Codec;
import io.roster.node.names.store.StoreAnswer;
import io.roster.node.names.store.StoreOperation;
import io.roster.node.names.store.StoredName;
import io.roster.node.names.wire.StoreCodec;

/** The maps that nodes keep in Hazelcast. */
final class Schemas {

  /** Who holds a name. */
  static final Schema<StoredName, StoreOperation, StoreAnswer> NAMES =
      new Schema<>(
          Serializables.NAME_BATCH,
          new Codec<>(StoreCodec::encode, StoreCodec::decodeStored),
          new Codec<>(StoreCodec::encode, StoreCodec::decodeOperation),
          new Codec<>(StoreCodec::encode, StoreCodec::decodeAnswer),
          StoreOperation::name,
          _ -> 0,
          (operation, present) -> {
            var applied = operation.apply(present);
            return new Change<>(applied.next(), applied.answer());
          },
          stored -> !stored.isHeld(),
          StoredName::join);

  /** The records of workers. */
  static final Schema<WorkerRecord, RecordOperation, RecordAnswer> RECORDS =
      new Schema<>(
          Serializables.RECORD_BATCH,
          new Codec<>(StoreWire::encode, StoreWire::decodeRecord),
          new Codec<>(StoreWire::encode, StoreWire::decodeOperation),
          new Codec<>(StoreWire::encode, StoreWire::decodeAnswer),
          RecordOperation::name,
          Schemas::size,
          (operation, present) -> {
            var applied = operation.apply(present);
            return new Change<>(applied.next(), applied.answer());
          },
          record -> record.status() == Status.ENDED,
          WorkerRecord::join);

  private Schemas() {}

  private static long size(RecordOperation operation) {
    return switch (operation) {
      case RecordOperation.Write write -> write.change().inserted().size();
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
