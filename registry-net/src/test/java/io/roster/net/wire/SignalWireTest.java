package io.roster.net.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.Alias;
import io.roster.core.identity.Destination;
import io.roster.core.identity.Named;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.wire.SignalEnvelope.CallMonitor;
import io.roster.net.wire.SignalEnvelope.Content;
import io.roster.proto.signals.SignalFrame;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks the compatibility of signals with other versions and implementations. */
class SignalWireTest {

  private static final NodeId NODE = new NodeId(new NodeName("a"), 1);
  private static final Pid PID = new Pid(NODE, 5);

  /** The writer and the reader of messages are not the generated ones. */
  @Test
  void a_message_is_written_and_read_as_protobuf_does() throws Exception {
    var body =
        new Content.Body(
            "order",
            ByteString.copyFromUtf8("one"),
            Optional.of(new Alias(NODE, 300)),
            5_000,
            CallMonitor.BEGINS,
            false);
    for (Destination to :
        List.of(PID, new Alias(NODE, 9), new Named(new ProcessName("shop"), NODE.name()))) {
      var envelope = new SignalEnvelope(7, Optional.of(to), body, "00-1-2-01");
      var written = SignalWire.encode(envelope);
      var generated = SignalFrame.parseFrom(written).toByteString();

      // Protobuf writes the trace context last, so the generated parser reads it.
      assertThat(generated).isNotEqualTo(written);
      assertThat(SignalWire.decode(NODE, NODE, generated)).isEqualTo(envelope);
      assertThat(SignalWire.decode(NODE, NODE, written)).isEqualTo(envelope);
    }
  }

  @Test
  void a_stop_is_an_exit_signal_to_a_node_that_does_not_know_stops() throws Exception {
    var stop = new Signal.Stop(PID, new ExitReason.Shutdown("enough"));
    var envelope = new SignalEnvelope(7, Optional.of(PID), new Content.Plain(stop), "");
    var sent = SignalFrame.parseFrom(SignalWire.encode(envelope));

    // Such a node skips the field.
    var known = sent.toBuilder();
    known.getExitBuilder().clearStop();
    var read = SignalWire.decode(NODE, NODE, known.build().toByteString());

    assertThat(read.content())
        .isEqualTo(new Content.Plain(new Signal.Exit(PID, stop.reason(), false)));
  }

  @Test
  void a_down_without_the_flag_does_not_say_that_the_server_has_exited() throws Exception {
    var down = new Signal.Down(new Ref(NODE, 1), PID, ExitReason.killed());
    var envelope = new SignalEnvelope(7, Optional.empty(), new Content.Exited(down), "");
    var plain = SignalFrame.parseFrom(SignalWire.encode(envelope)).toBuilder();
    plain.getDownBuilder().clearExited();

    assertThat(SignalWire.decode(NODE, NODE, SignalWire.encode(envelope))).isEqualTo(envelope);
    assertThat(SignalWire.decode(NODE, NODE, plain.build().toByteString()).content())
        .isEqualTo(new Content.Plain(down));
  }

  @Test
  void every_refusal_code_survives_encoding() throws Exception {
    for (var code : RefusalCode.values()) {
      var refused = new LinkMessage.Refused(code, "");
      assertThat(LinkWire.decode(LinkWire.encode(refused))).isEqualTo(refused);
    }
  }
}
