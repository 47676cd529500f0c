package io.roster.testkit.agent;

import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import io.roster.net.codec.MessageTypes;
import io.roster.node.RosterNode;
import java.time.Duration;

/** A server that replies with the number that it receives. */
public final class AgentEchoServer implements GenServer<Long, AgentEchoServer.Ask> {

  public static final String ALIAS = "drill.ask";

  public record Ask(long number, ReplyTo<Long> replyTo) {}

  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  /** The global name of the server on {@code node}. */
  public static String nameOn(String node) {
    return "drill-echo-" + node;
  }

  /** The message types of a client that calls it. */
  public static MessageTypes types() {
    return MessageTypes.builder().register(ALIAS, Ask.class).build();
  }

  /** Starts the server, again after each loss of the quorum, and registers it. */
  static void start(RosterNode node) {
    var name = new ProcessName(nameOn(node.id().name().value()));
    var echo = node.system().start(new AgentEchoServer()).pid().orElseThrow();
    node.system()
        .whenExited(
            echo,
            reason -> {
              if (reason instanceof ExitReason.QuorumLost) {
                Thread.startVirtualThread(() -> start(node));
              }
            });
    var _ =
        node.system()
            .spawn(
                self -> {
                  while (node.system().isAlive(echo)
                      && !(node.names().register(name, echo) instanceof Registration.Registered)) {
                    self.receive(Object.class, RETRY_DELAY);
                  }
                });
  }

  @Override
  public Init<Long> init(ProcessContext self) {
    return Init.ok(0L);
  }

  @Override
  public Next<Long> handle(Ask message, Long handled) {
    message.replyTo().reply(message.number());
    return Next.proceed(handled + 1);
  }
}
