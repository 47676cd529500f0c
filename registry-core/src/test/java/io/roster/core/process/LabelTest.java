package io.roster.core.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class LabelTest {

  @RegisterExtension final LocalNode node = new LocalNode();

  private record Order(int number) {}

  @Test
  void a_label_is_stored_unchanged_and_shown_after_the_class_name() {
    var labelled = new Probe<String>();
    Pid pid =
        node.system()
            .spawn(
                self -> {
                  labelled.put(node.system().info(self.pid()).orElseThrow().label());
                  self.setLabel(new Order(17));
                  labelled.put("done");
                  self.receive();
                });
    String before = labelled.next();
    labelled.next();

    assertThat(node.system().label(pid)).contains(new Order(17));
    assertThat(node.system().info(pid).orElseThrow().label())
        .isEqualTo(before + " (Order[number=17])");
  }

  @Test
  void unlabelled_and_dead_processes_have_no_label() {
    Pid pid = node.forever();
    assertThat(node.system().label(pid)).isEmpty();

    node.system().exit(pid, ExitReason.killed());

    assertThat(node.system().label(pid)).isEmpty();
    assertThat(node.system().info(pid)).isEmpty();
  }

  @Test
  void a_label_whose_to_string_throws_is_tolerated() {
    var bad =
        new Object() {
          @Override
          public String toString() {
            throw new IllegalStateException("no text");
          }
        };
    node.inProcess(
        self -> {
          self.setLabel(bad);

          assertThat(node.system().info(self.pid()).orElseThrow().label())
              .endsWith(" (label without text: IllegalStateException)");
          assertThat(node.system().label(self.pid()).orElseThrow()).isSameAs(bad);
        });
  }

  @Test
  void a_crash_report_includes_the_label() {
    node.inProcess(
        self -> {
          self.spawnMonitor(
              own -> {
                own.setLabel("order 17");
                throw new IllegalStateException("sold out");
              });
          self.receive(Signal.Down.class);

          assertThat(node.reports())
              .singleElement()
              .isInstanceOfSatisfying(
                  ProcessReport.Crashed.class,
                  crash -> assertThat(crash.label()).endsWith(" (order 17)"));
        });
  }

  @Test
  void a_zombie_report_includes_the_label() {
    var release = new AtomicBoolean();
    var begun = new Probe<Boolean>();
    Pid pid =
        node.system()
            .spawn(
                self -> {
                  self.setLabel("order 17");
                  begun.put(true);
                  while (!release.get()) {
                    Thread.onSpinWait();
                  }
                });
    begun.next();

    node.system().exit(pid, ExitReason.killed());

    LocalNode.eventually("it is reported", () -> !node.reports().isEmpty());
    release.set(true);
    assertThat(node.reports())
        .singleElement()
        .isInstanceOfSatisfying(
            ProcessReport.Zombie.class,
            zombie -> assertThat(zombie.label()).endsWith(" (order 17)"));
  }
}
