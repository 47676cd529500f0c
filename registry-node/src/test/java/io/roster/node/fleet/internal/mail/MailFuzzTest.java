package io.roster.node.fleet.internal.mail;

import com.google.protobuf.ByteString;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.fuzz.Fuzz;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.MessageTypes;
import io.roster.net.internal.mail.MailMessage;
import io.roster.net.internal.mail.MailMessage.Answer;
import io.roster.net.internal.mail.OnceCall;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.StateChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class MailFuzzTest {

  @AutoClose private final ProcessSystem system = ProcessSystem.local("fuzz");

  @Test
  void rows() {
    Fuzz.codec(
        List.of(
            StoredMailTest.row(Optional.of("state")).encode().toByteArray(),
            StoredMailTest.row(Optional.empty()).encode().toByteArray()),
        bytes -> {
          var _ = RowBytes.indexOf(ByteString.copyFrom(bytes));
          return RowBytes.decode(ByteString.copyFrom(bytes));
        },
        row -> row.encode().toByteArray(),
        IllegalArgumentException.class);
  }

  @Test
  void patches() {
    Fuzz.codec(
        List.of(StoredMailTest.PATCH_BYTES.toByteArray()),
        bytes -> StateChange.decode(ByteString.copyFrom(bytes)),
        patch -> patch.encode().toByteArray(),
        IllegalArgumentException.class);
  }

  @Test
  void stored_mail() {
    Fuzz.codec(
        List.of(StoredMailTest.MAIL.encode().toByteArray()),
        bytes -> Mail.decode(ByteString.copyFrom(bytes)),
        mail -> mail.encode().toByteArray(),
        IllegalArgumentException.class);
  }

  @Test
  void calls() throws CodecException {
    fuzz(new OnceCall(1, 5, 4, List.of(2L, 3L), 6, true, "key", List.of("body"), address(), 0));
  }

  @Test
  void messages_between_nodes() throws CodecException {
    fuzz(
        new MailMessage.Post(address(), 1, 3, 2, 4, "sender", StoredMailTest.MESSAGE, 1),
        new MailMessage.Release(1, 2, 3, 1),
        new MailMessage.Notice("topic", StoredMailTest.MESSAGE),
        new MailMessage.Poke(address()),
        new MailMessage.Decision(address(), new UUID(1, 2), true),
        new Answer(Answer.Kind.STALE, 5));
  }

  private <R> ReplyTo<R> address() {
    return ReplyTo.of(system, StoredMailTest.ADDRESS);
  }

  /** All messages have the same alias. */
  private void fuzz(Object... messages) throws CodecException {
    var types = MessageTypes.standard();
    String type = types.encode(messages[0]).type();
    var samples = new ArrayList<byte[]>();
    for (Object message : messages) {
      samples.add(types.encode(message).value().toByteArray());
    }
    Fuzz.codec(
        samples,
        bytes -> types.decode(type, ByteString.copyFrom(bytes), to -> ReplyTo.of(system, to)),
        message -> types.encode(message).value().toByteArray(),
        CodecException.class);
  }
}
