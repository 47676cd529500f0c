package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.process.ProcessSystem;
import io.roster.core.signal.Signal;
import io.roster.net.codec.MessageTypes;
import io.roster.node.fleet.internal.protocol.MoveMessage.HeldMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldMessagesTest {

  @Test
  void a_backlog_that_arrives_during_the_next_move_is_forwarded_and_nothing_is_sent_twice()
      throws Exception {
    try (var system = ProcessSystem.local("a")) {
      var codec = MessageCodec.of(MessageTypes.standard(), system);
      var held = new HeldMessages(system, codec);
      held.add(new Signal.Message("sent"), Origin.OTHERS);
      int sent = held.encode((_, _) -> {}).size();
      held.addBacklog(List.of(new HeldMessage(codec.encode("late"), 0)), _ -> {});
      held.add(new Signal.Message("new"), Origin.OTHERS);

      assertThat(held.drain(sent)).extracting(Signal.Message::body).containsExactly("late", "new");
    }
  }
}
