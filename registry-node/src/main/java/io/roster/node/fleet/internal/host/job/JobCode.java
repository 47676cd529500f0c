package io.roster.node.fleet.internal.host.job;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import io.roster.net.codec.CodecException;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.codec.WorkerTypes;
import io.roster.node.fleet.internal.mail.StoredJob;
import io.roster.worker.JobType;
import org.jspecify.annotations.Nullable;

/** Decodes the input for the functions of a job type, and encodes what they return. */
record JobCode<I, M>(JobType<I, M> type, WorkerTypes types) {

  I inputOf(StoredJob job) throws CodecException {
    return type.input()
        .cast(types.codec().decodeValue(type.input(), ByteString.copyFrom(job.input())));
  }

  Packed pack(@Nullable M message) throws CodecException {
    return types.packResult(
        type, requireNonNull(message, "expected a message from the job, got: null"));
  }

  Packed onFailure(StoredJob job, String reason) throws CodecException {
    return pack(type.onFailure().apply(inputOf(job), reason));
  }

  /** The life of its owner with which a job ends; zero if it outlasts its owner. */
  long lifeOf(StoredJob job) {
    if (!type.policy().cancelsOnDelete()) {
      return 0;
    }
    return job.life() == 0 ? Packed.ANY_LIFE : job.life();
  }
}
