package io.roster.node.fleet.internal.activation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class HeldOutputTest {

  private final HeldOutput output = new HeldOutput(true);
  private final List<String> sent = new CopyOnWriteArrayList<>();

  @Test
  void output_is_sent_in_order_once_the_state_of_its_message_is_stored() {
    output.begin(1);
    say("one");
    output.begin(2);
    say("two");

    output.release(1);
    assertThat(sent).containsExactly("one");

    output.release(2);
    assertThat(sent).containsExactly("one", "two");
  }

  @Test
  void output_of_another_thread_waits_for_the_current_message() throws InterruptedException {
    output.begin(1);
    sayOnAnotherThread("result");
    assertThat(sent).isEmpty();

    output.release(1);
    sayOnAnotherThread("news");

    assertThat(sent).containsExactly("result", "news");
  }

  @Test
  void the_output_of_an_uncertain_write_outlasts_the_rest() {
    output.begin(1);
    say("stored");
    output.begin(2);
    say("forwarded");

    var _ = output.drop(1);
    output.release(2);

    assertThat(sent).containsExactly("stored");
  }

  private void sayOnAnotherThread(String text) throws InterruptedException {
    Thread.ofVirtual().start(() -> say(text)).join();
  }

  private void say(String text) {
    output.execute(() -> sent.add(text));
  }
}
