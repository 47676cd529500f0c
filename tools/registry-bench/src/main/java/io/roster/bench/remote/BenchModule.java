package io.roster.bench.remote;

import io.roster.bench.BenchServer;
import io.roster.core.identity.Pid;
import io.roster.core.process.PlainProcess;
import io.roster.core.process.ProcessContext;
import io.roster.core.process.StartOptions;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.net.rpc.ProcessType;
import io.roster.net.rpc.RemoteFunction;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.node.toolbox.Toolbox;
import io.roster.testkit.internal.UsedHeap;
import io.roster.worker.ModuleContext;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The servers and functions of every bench node. */
final class BenchModule implements NodeModule {

  static final String SERVER = "bench-echo";

  /** Holds all casts of a round, so that none is refused. */
  private static final int MAILBOX_MAX = 1_000_000;

  static final RemoteFunction<Long, Long> ECHO =
      new RemoteFunction<>("echo", Long.class, Long.class);

  /** Heap after a collection, and direct buffers. */
  static final RemoteFunction<Boolean, Long> MEMORY =
      new RemoteFunction<>("memory", Boolean.class, Long.class);

  /** Counts the members of a group. */
  static final RemoteFunction<String, Integer> MEMBERS =
      new RemoteFunction<>("members", String.class, Integer.class);

  /** Sleeps for the given time after each message. */
  static final ProcessType<Duration> SLOW = new ProcessType<>("slow", Duration.class);

  /** Subscribes to a topic and replies to each published {@link Pid}. */
  static final ProcessType<String> SUBSCRIBER = new ProcessType<>("subscriber", String.class);

  private final CompletableFuture<RosterNode> started = new CompletableFuture<>();

  @Override
  public String name() {
    return "bench";
  }

  @Override
  public void install(ModuleContext context) {

    context
        .message("bench.add", BenchServer.Add.class)
        .message("bench.get", BenchServer.Get.class)
        .message("bench.load", BenchServer.Load.class)
        .function(ECHO, number -> number)
        .function(MEMORY, _ -> memory())
        .function(MEMBERS, group -> started.join().groups().members(group).size())
        .process(
            SLOW,
            pause ->
                PlainProcess.of(
                    self -> {
                      while (true) {
                        self.receive();
                        Thread.sleep(pause);
                      }
                    }))
        .process(SUBSCRIBER, Listener::new);
  }

  @Override
  public void start(RosterNode node) {
    started.complete(node);
    var _ =
        node.system()
            .start(new BenchServer(), StartOptions.named(SERVER).withMailboxMax(MAILBOX_MAX));
  }

  private static long memory() {
    System.gc();
    return UsedHeap.afterLastGc()
        + ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .mapToLong(BufferPoolMXBean::getMemoryUsed)
            .sum();
  }

  private record Listener(String topic) implements GenServer<ProcessContext, Object> {
    @Override
    public Init<ProcessContext> init(ProcessContext self) {
      Toolbox.of(self.system()).topics().subscribe(topic, self.pid());
      return Init.ok(self);
    }

    @Override
    public Next<ProcessContext> handle(Object message, ProcessContext self) {
      if (message instanceof Pid publisher) {
        self.send(publisher, true);
      }
      return Next.proceed(self);
    }
  }
}
