package io.roster.testkit.compatibility.program;

import com.google.protobuf.InvalidProtocolBufferException;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.map.IMap;
import io.roster.proto.records.WorkerRecord;

/** Changes the record of an idle worker as a split or a crash would. Runs in a released node. */
final class Mishaps {

  private Mishaps() {}

  /** Keeps a copy of its state as that of the other side of a split. */
  static void keepConflict(String worker) throws InvalidProtocolBufferException {
    var record = WorkerRecord.parseFrom(records().get(worker)).toBuilder();
    record
        .addBranchesBuilder()
        .setEpoch(record.getEpoch().toBuilder().setAttempt(Integer.MAX_VALUE))
        .setVersion(1)
        .setState(record.getState())
        .setKept(true);
    records().set(worker, record.build().toByteArray());
  }

  static void loseRecord(String worker) {
    records().delete(worker);
  }

  private static IMap<String, byte[]> records() {
    return Hazelcast.getAllHazelcastInstances().iterator().next().getMap("roster.workers.default");
  }
}
