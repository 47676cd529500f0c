package io.roster.testkit.page;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.worker.ModuleContext;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** Installs carts, and keeps calling as many of them as the property {@value #CARTS} says. */
public final class BusyShop implements NodeModule {

  static final String CARTS = "roster.page.carts";
  static final String HOSTILE_ID = "<img src=x onerror=alert(1)>";

  private static final int CALLERS = 12;

  private static final WorkerType<Integer, Add, String> TYPE =
      WorkerType.perId("cart", Cart.class, _ -> new Cart());

  record Add(ReplyTo<Integer> replyTo) {}

  record Cart() implements Worker<Integer, Add> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Add add, Integer items) {
      add.replyTo().reply(items + 1);
      return Next.proceed(items + 1);
    }
  }

  /** A jar for {@code --module}. The nodes inherit the nested classes with the class path. */
  static Path writeJar(Path folder) throws IOException {
    var path = folder.resolve("shop.jar");
    var name = BusyShop.class.getName().replace('.', '/') + ".class";
    try (var jar = new JarOutputStream(Files.newOutputStream(path));
        var code = Objects.requireNonNull(BusyShop.class.getResourceAsStream("/" + name))) {
      jar.putNextEntry(new JarEntry(name));
      code.transferTo(jar);
    }
    return path;
  }

  @Override
  public void install(ModuleContext context) {
    context.worker(TYPE.withMerge(Math::max));
  }

  @Override
  public void start(RosterNode node) {
    int carts = Integer.getInteger(CARTS, 0);
    for (int caller = 0; caller < Math.min(CALLERS, carts); caller++) {
      int first = caller;
      Thread.startVirtualThread(() -> keepCalling(node, first, carts));
    }
  }

  private static void keepCalling(RosterNode node, int first, int carts) {
    for (int i = first; ; i = (i + CALLERS) % carts) {
      var cart = node.worker(TYPE, i == 0 ? HOSTILE_ID : "user-" + i);
      var _ = cart.call(Add::new, Duration.ofSeconds(2));
      LockSupport.parkNanos(Duration.ofMillis(60).toNanos());
    }
  }
}
