package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.ProcessName;
import io.roster.core.server.CallException;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.junit.Hello.Greet;
import io.roster.net.client.ClientRef;
import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;

class ClientRefTest {

  private static final Duration PATIENCE = Duration.ofMinutes(1);
  @AutoClose private final TestCluster cluster;

  ClientRefTest(Mode mode) {
    cluster = startGreeters(mode, 2);
  }

  /**
   * Starts the module afterwards, because its registration would wait in real time for a leader.
   */
  static TestCluster startGreeters(Mode mode, int nodes) {
    TestCluster cluster = mode.start(nodes, context -> context.message("greet", Greet.class));
    cluster.nodes().forEach(new Hello()::start);
    return cluster;
  }

  static String greet(ClientRef<Greet> greeter) {
    return greeter.<String>call(reply -> new Greet("Ada", reply), PATIENCE).orElseThrow();
  }

  @ModeTest
  void a_global_name_follows_its_owner_and_a_local_name_stays_on_its_node() {
    var client = cluster.client();
    ClientRef<Greet> anywhere = client.ref("greeter");
    assertThat(greet(anywhere)).endsWith("from a");
    assertThat(greet(client.ref("greeter", "b"))).endsWith("from b");

    var b = cluster.node("b");
    b.names().reRegister("greeter", b.system().whereis(new ProcessName("greeter")).orElseThrow());
    cluster.settle();

    assertThat(greet(anywhere)).endsWith("from b");
    assertThat(greet(client.ref("greeter", "a"))).endsWith("from a");
    assertThat(anywhere).isEqualTo(client.ref("greeter")).isNotEqualTo(client.ref("greeter", "b"));
  }

  @ModeTest
  void casts_arrive_in_order() {
    var received = new CopyOnWriteArrayList<String>();
    var b = cluster.node("b");
    var log =
        b.system()
            .spawn(
                self -> {
                  while (true) {
                    received.add(self.receive(String.class));
                  }
                });
    b.names().register("log", log);
    cluster.settle();
    ClientRef<String> ref = cluster.client("a").ref("log");

    ref.cast("one");
    ref.cast("two", PATIENCE).orElseThrow();
    cluster.settle();

    assertThat(received).containsExactly("one", "two");
  }

  @ModeTest
  void a_failure_is_returned_with_a_timeout_and_thrown_without() {
    ClientRef<Object> nobody = cluster.client().ref("nobody");
    var missing = CallResult.failed(new CallFailure.NoSuchName(new ProcessName("nobody")));

    assertThat(nobody.<String>call(reply -> new Greet("Ada", reply), PATIENCE)).isEqualTo(missing);
    assertThat(nobody.cast("hello", PATIENCE)).isEqualTo(missing);
    assertThatThrownBy(() -> nobody.<String>call(reply -> new Greet("Ada", reply)))
        .isInstanceOf(CallException.class);
    assertThatThrownBy(() -> nobody.cast("hello")).isInstanceOf(CallException.class);
  }

  @ModeTest
  void an_invalid_name_or_node_is_refused_at_once() {
    var client = cluster.client();

    assertThatThrownBy(() -> client.ref("")).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> client.ref("greeter", ""))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
