package io.roster.testkit.operations;

import static io.roster.testkit.operations.OperatedNodes.BUSY;
import static io.roster.testkit.operations.OperatedNodes.TIMEOUT;
import static io.roster.testkit.operations.OperatedNodes.eventually;
import static io.roster.testkit.operations.OperatedNodes.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.testkit.operations.OperatedNodes.Add;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Nodes that start after {@link #upgradeHazelcast} report the next minor version. */
@Timeout(300)
@Tag("slow")
class HazelcastVersionsIT {

  private static final String OVERRIDE = "hazelcast.internal.override.version";

  private final OperatedNodes nodes = new OperatedNodes();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger("io.roster.node.hazelcast");
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
          log.add(line.getLevel() + " " + line.getFormattedMessage());
        }
      };

  @BeforeEach
  void listen() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void stop() {
    System.clearProperty(OVERRIDE);
    logger.detachAppender(appender);
    nodes.close();
  }

  @Test
  void with_a_database_a_rolling_restart_reaches_another_version(@TempDir Path folder)
      throws Exception {
    String store = OperatedNodes.sqlite(folder.resolve("roster.db"));
    var oldA = nodes.start("a", store);
    var oldB = nodes.start("b", store);
    assertThat(add(oldA)).isEqualTo(1);
    upgradeHazelcast();

    oldA.leave();
    var a = nodes.start("a", store);

    assertThat(add(a)).isEqualTo(2);
    Pid owner = register(a, "during");
    eventually()
        .untilAsserted(
            () ->
                assertThat(run(oldB, "doctor"))
                    .containsPattern("versions equal +WRONG +Hazelcast 5.7 on b; 5.8 on a"));

    oldB.leave();
    assertThat(a.view().readiness().failing()).doesNotContain("arbiter");
    var b = nodes.start("b", store);

    assertThat(add(b)).isEqualTo(3);
    register(b, "after");
    eventually().untilAsserted(() -> assertThat(b.names().whereis("during")).contains(owner));
    eventually().untilAsserted(() -> assertThat(run(b, "doctor")).doesNotContain("WRONG"));
  }

  @Test
  void without_a_database_a_node_of_another_version_is_not_ready_and_says_why() throws Exception {
    var a = nodes.start("a", "");
    assertThat(add(a)).isEqualTo(1);
    upgradeHazelcast();

    var b = nodes.launch("b", "", HostPort.of(a.gossipAddress()));

    String mixture = "Hazelcast 5.7 on a; 5.8 on b";
    eventually().until(() -> b.view().readiness().failing().contains(mixture));
    eventually().until(() -> log.stream().anyMatch(line -> line.matches("WARN .*" + mixture)));
    assertThat(log).anyMatch(line -> line.startsWith("WARN Hazelcast 5.8.0 is untested"));
    assertThat(add(a)).isEqualTo(2);

    eventually().until(() -> b.names().whereis(BUSY.nameOf("1")).isPresent());
    a.leave();

    assertThat(a.leaveFailure().orElseThrow()).contains("none of the nodes [b] has joined");
    eventually().untilAsserted(() -> assertThat(run(b, "doctor")).contains("100 % of the ids"));
    assertThatThrownBy(() -> add(b)).hasMessageContaining("cannot be reached");
  }

  private static void upgradeHazelcast() {
    System.setProperty(OVERRIDE, "5.8.0");
  }

  private static int add(RosterNode node) {
    return node.worker(BUSY, "1").call(Add::new, TIMEOUT).orElseThrow();
  }

  private static Pid register(RosterNode node, String name) {
    Pid owner = node.system().spawn(self -> self.receive());
    eventually().until(() -> node.names().register(name, owner) instanceof Registration.Registered);
    return owner;
  }
}
