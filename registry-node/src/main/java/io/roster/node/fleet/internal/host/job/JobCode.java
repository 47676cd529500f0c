package io.roster.node.fleet.internal.host.job;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.mail.StoredJob;
import io.roster.worker.JobContext;
import io.roster.worker.JobType;

/** Calls the functions of a job type with a stored input, and encodes what they return. */
record JobCode<I, M>(JobType<I, M> type, WorkerTypes types) {

  Packed run(StoredJob job, JobContext context) throws Exception {
    return pack(type.body().run(context, inputOf(job)));
  }

  Packed onFailure(StoredJob job, String reason) throws CodecException {
    return pack(type.onFailure().apply(inputOf(job), reason));
  }

  private I inputOf(StoredJob job) throws CodecException {
    return type.input()
        .cast(types.codec().decodeValue(type.input(), ByteString.copyFrom(job.input())));
  }

  private Packed pack(M message) {
    return types.packStored(requireNonNull(message, "expected a message from the job, got: null"));
  }
}
