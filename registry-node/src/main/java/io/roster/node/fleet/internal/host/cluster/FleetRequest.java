package io.roster.node.fleet.internal.host.cluster;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.WorkerStart;
import java.util.concurrent.CompletableFuture;

/** A program's request about a declared worker. */
public sealed interface FleetRequest {

  ProcessName worker();

  /** It stays valid after {@code result} has completed as pending. */
  record Start(
      ProcessName worker, String type, ByteString args, CompletableFuture<WorkerStart> result)
      implements FleetRequest {}

  record Stop(ProcessName worker) implements FleetRequest {}
}
