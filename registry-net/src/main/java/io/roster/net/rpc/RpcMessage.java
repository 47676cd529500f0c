package io.roster.net.rpc;

import io.roster.core.identity.Pid;
import io.roster.core.server.ReplyTo;
import java.time.Duration;
import java.util.Optional;

/** Requests to an {@link RpcServer}. Arguments are bytes, so their types need no alias. */
@SuppressWarnings("ArrayRecordComponent") // never compared or changed
sealed interface RpcMessage {

  record Call(String name, byte[] argument, ReplyTo<Answer> replyTo) implements RpcMessage {}

  record Cast(String name, byte[] argument) implements RpcMessage {}

  record Start(
      String name, byte[] argument, Optional<Pid> linkTo, Duration timeout, ReplyTo<Answer> replyTo)
      implements RpcMessage {}

  /** See {@link RpcResult}. The name is part of the wire format. */
  sealed interface Answer {}

  record Returned(byte[] value) implements Answer {}

  record Raised(String type, String message, String stackTrace) implements Answer {}

  record Exited(byte[] reason) implements Answer {}

  record Refused(String reason) implements Answer {}
}
