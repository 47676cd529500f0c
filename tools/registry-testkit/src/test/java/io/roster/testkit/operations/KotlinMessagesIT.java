package io.roster.testkit.operations;

import static io.roster.testkit.operations.OperatedNodes.TIMEOUT;
import static io.roster.testkit.operations.OperatedNodes.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.roster.net.codec.MessageTypes;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import io.roster.worker.RosterModule;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles the guide's Kotlin worker, and runs it on two nodes. */
@Tag("slow")
@Requires(Requirement.KOTLIN)
@Timeout(600)
class KotlinMessagesIT {

  @Test
  void a_data_class_is_a_message_reply_and_state_if_it_is_a_jvm_record(@TempDir Path folder)
      throws Exception {
    try (var classes = compile(folder);
        var nodes = new OperatedNodes()) {
      var cart = (RosterModule) classes.loadClass("CartKt").getMethod("getCART").invoke(null);
      var swap =
          classes
              .loadClass("ShopperKt")
              .getMethod("swap", RosterNode.class, String.class, String.class);
      var a = nodes.launch(NodeOptions.loopback("a"), cart);
      assertThat(a.awaitReady(TIMEOUT)).isTrue();
      assertThat(swap.invoke(null, a, "", "book")).isEqualTo(List.of("book"));
      var b = nodes.launch(NodeOptions.loopback("b", HostPort.of(a.gossipAddress())), cart);
      eventually()
          .until(() -> b.names().whereis("cart/ada").isPresent() && b.view().readiness().ready());

      assertThat(swap.invoke(null, b, "", "pen")).isEqualTo(List.of("book", "pen"));
      assertThat(swap.invoke(null, a, "pen", "ink")).isEqualTo(List.of("book", "ink"));
      a.close();
      assertThat(swap.invoke(null, b, "ink", "map")).isEqualTo(List.of("book", "map"));
      assertThat(swap.getDeclaringClass().getMethod("sendObject", RosterNode.class).invoke(null, b))
          .hasToString("Clear");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> MessageTypes.builder().register("plain", classes.loadClass("Plain")))
          .withMessageContainingAll("got: Plain", "@JvmRecord");
    }
  }

  private static URLClassLoader compile(Path folder) throws Exception {
    var command =
        new ProcessBuilder(
            "kotlinc",
            "src/test/resources/kotlin",
            "-jvm-target",
            "21",
            "-cp",
            System.getProperty("java.class.path"),
            "-d",
            folder.toString());
    command.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process compiler = command.redirectErrorStream(true).start();
    String output = new String(compiler.getInputStream().readAllBytes(), UTF_8);
    assertThat(compiler.waitFor()).as(output).isZero();
    return new URLClassLoader(
        new URL[] {folder.toUri().toURL()}, RosterNode.class.getClassLoader());
  }
}
