package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.RosterClient;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.File;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Loads Roster with an application's own class loader, as a servlet container does. */
@Tag("slow")
class RedeployIT {

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** In its own JVM: when Netty is unloaded, the class path's copy loses its native methods. */
  @Test
  @Timeout(360)
  void closed_nodes_and_clients_leave_no_class_loader_behind(@TempDir Path folder)
      throws Exception {
    try (var jvm = NodeJvm.start(folder, RedeployIT.class)) {
      assertThat(jvm.exitCode(Duration.ofMinutes(5))).as(jvm::err).isZero();
    }
  }

  public static void main(String[] args) throws Exception {
    var loader = deploy();

    // A thread that runs Roster's code would keep the loader too.
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> {
              System.gc();
              return loader.refersTo(null);
            });
  }

  private static WeakReference<ClassLoader> deploy() throws Exception {
    var jars = new ArrayList<URL>();
    for (String jar : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      jars.add(Path.of(jar).toUri().toURL());
    }
    try (var loader =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      var application = loader.loadClass(Application.class.getName()).getConstructor();
      var run = new FutureTask<>((Callable<?>) application.newInstance());
      var thread = Thread.ofPlatform().unstarted(run);
      thread.setContextClassLoader(loader);
      thread.start();
      thread.join();
      assertThat(run.get()).isEqualTo(3);
      return new WeakReference<>(loader);
    }
  }

  record Add(List<String> items, Map<String, Integer> counts, ReplyTo<Integer> replyTo) {}

  static final class Cart implements Worker<List<String>, Add> {
    @Override
    public List<String> initialState() {
      return List.of();
    }

    @Override
    public Next<List<String>> handle(Add add, List<String> state) {
      var items = new ArrayList<>(state);
      items.addAll(add.items());
      add.replyTo().reply(items.size());
      return Next.proceed(items);
    }
  }

  public static final class Application implements Callable<Integer> {
    @Override
    public Integer call() throws Exception {
      var type = WorkerType.perId("cart", Cart.class, _ -> new Cart());
      try (var a = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), type);
          var b =
              RosterNode.start(
                  NodeOptions.loopback("b", HostPort.of(a.gossipAddress())).withStore("memory"),
                  type);
          var client = RosterClient.connect(HostPort.of(b.linkAddress()).toString(), type)) {
        var _ = a.worker(type, "1").call(Application::add, PATIENCE).orElseThrow();
        var _ = b.worker(type, "1").call(Application::add, PATIENCE).orElseThrow();
        return client.worker(type, "1").call(Application::add, PATIENCE).orElseThrow();
      }
    }

    private static Add add(ReplyTo<Integer> replyTo) {
      return new Add(List.of("tea"), Map.of("tea", 1), replyTo);
    }
  }
}
