package io.roster.net.internal.remote;

import io.roster.core.server.ReplyTo;
import io.roster.net.codec.MessageTypes;

/** Message types that only the sending node has registered. */
sealed interface OnlyHere {

  MessageTypes TYPES =
      MessageTypes.builder()
          .register("test.echo", TestMessages.EchoMessage.class)
          .register("only-here", OnlyHere.class)
          .build();

  record Question(ReplyTo<String> replyTo) implements OnlyHere {}

  record Remark() implements OnlyHere {}
}
