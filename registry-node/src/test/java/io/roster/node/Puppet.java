package io.roster.node;

import io.roster.core.identity.Pid;
import io.roster.core.process.PlainProcess;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import io.roster.net.rpc.ProcessType;
import io.roster.net.rpc.RemoteFunction;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.node.toolbox.Toolbox;
import io.roster.worker.ModuleContext;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A process that runs a test's commands on its node's toolbox, and forwards other messages to the
 * test.
 */
record Puppet(Pid master) implements GenServer<ProcessContext, Puppet.Order> {

  static final ProcessType<Pid> TYPE = new ProcessType<>("puppet", Pid.class);
  static final ProcessType<String> CRASHING = new ProcessType<>("crashing", String.class);
  static final RemoteFunction<String, String> RUN =
      new RemoteFunction<>("run", String.class, String.class);
  static final RemoteFunction<Pid, Void> GREET =
      new RemoteFunction<>("greet", Pid.class, Void.class);

  record Order(String verb, String name, ReplyTo<Object> replyTo) {}

  record Heard(Object message) {}

  @Override
  public Init<ProcessContext> init(ProcessContext self) {
    self.trapExits(true);
    return Init.ok(self);
  }

  @Override
  public Next<ProcessContext> handle(Order order, ProcessContext self) {
    var tools = Toolbox.of(self.system());
    order.replyTo.reply(
        switch (order.verb) {
          case "join" -> tools.groups().join(order.name, self.pid()).name();
          case "leave" -> tools.groups().leave(order.name, self.pid()).name();
          case "subscribe" -> tools.topics().subscribe(order.name, self.pid()).name();
          case "unsubscribe" -> tools.topics().unsubscribe(order.name, self.pid()).name();
          case "lock" ->
              tools.locks().lock(order.name, Duration.ofSeconds(30)).orElseThrow().token();
          default -> throw new IllegalArgumentException(order.verb);
        });
    return Next.proceed(self);
  }

  @Override
  public Next<ProcessContext> handleSignal(ServerSignal signal, ProcessContext self) {
    if (signal instanceof ServerSignal.Stray(Object message)) {
      self.send(master, new Heard(message));
    }
    return Next.proceed(self);
  }

  static RosterNode node(String name, HostPort... seeds) throws NodeStartException {
    return RosterNode.builder(NodeOptions.loopback(name, seeds)).module(new Puppets()).start();
  }

  /** Runs a node until standard input closes. The arguments are its name and a seed. */
  public static void main(String[] arguments) throws Exception {
    try (var _ = node(arguments[0], HostPort.parse(arguments[1]))) {
      var _ = System.in.readAllBytes();
    }
  }

  static final class Puppets implements NodeModule {
    private final CompletableFuture<ProcessSystem> system = new CompletableFuture<>();

    @Override
    public String name() {
      return "puppets";
    }

    @Override
    public void install(ModuleContext context) {
      context
          .message("order", Order.class)
          .message("heard", Heard.class)
          .process(TYPE, Puppet::new)
          .process(CRASHING, why -> PlainProcess.of(self -> self.exit(new ExitReason.Crashed(why))))
          .function(RUN, this::run)
          .function(GREET, this::greet);
    }

    @Override
    public void start(RosterNode node) {
      system.complete(node.system());
    }

    @SuppressWarnings("NullAway") // the only value of Void
    private Void greet(Pid pid) {
      system.join().send(pid, "hello");
      return null;
    }

    private String run(String what) throws IOException {
      var self = system.join().current().orElseThrow();
      switch (what) {
        case "throw" -> throw new IOException("disk full");
        case "exit" -> self.exit(new ExitReason.Shutdown("enough"));
        case "kill" -> self.exit(self.pid(), ExitReason.killed());
        case "block" -> self.receive();
        case "disconnect" -> {
          var nodes = Toolbox.of(self.system()).nodes();
          nodes.list().forEach(peer -> nodes.disconnect(peer.name()));
          self.receive();
        }
        default -> {}
      }
      return what + " on " + self.pid().nodeName();
    }
  }
}
