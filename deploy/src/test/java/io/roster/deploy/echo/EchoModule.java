package io.roster.deploy.echo;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.worker.ModuleContext;
import java.time.Duration;

/** Starts one echo on every node, under the global name {@code echo-<node>}. */
public final class EchoModule implements NodeModule {

  private static final Duration AGAIN = Duration.ofMillis(200);

  @Override
  public String name() {
    return "echo";
  }

  @Override
  public void install(ModuleContext context) {
    context
        .message("echo.say", EchoMessage.Say.class)
        .message("echo.heard", EchoMessage.Heard.class);
  }

  @Override
  public void start(RosterNode node) {
    var self = node.id().name().value();
    var echo = node.system().start(new EchoServer(self)).pid().orElseThrow();
    node.system().spawn(claimer -> claim(claimer, node, new ProcessName("echo-" + self), echo));
  }

  /** Retries, because registration may fail until the node has joined. */
  private static void claim(ProcessContext self, RosterNode node, ProcessName name, Pid echo) {
    while (!(node.names().register(name, echo) instanceof Registration.Registered)) {
      self.receive(Object.class, AGAIN);
    }
  }
}
