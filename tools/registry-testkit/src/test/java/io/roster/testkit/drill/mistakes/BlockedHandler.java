package io.roster.testkit.drill.mistakes;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.Supervisor;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.node.names.GlobalNames;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * A server runs an export of ten minutes in one handler, and waits for each page in a call that
 * ignores interrupts. When it loses its name, the process is dead, but the handler goes on beside
 * its successor.
 *
 * @see <a href="https://github.com/akka/akka-core/issues/29964">long handlers in Akka</a>
 * @see <a href="https://github.com/akka/akka-core/issues/23751">blocked actors in Akka</a>
 */
public final class BlockedHandler {
  private static final String NAME = "exporter";
  private static final int PAGES = 3_000;

  private BlockedHandler() {}

  private static void startSingleton(RosterNode node, Supplier<Exporter> server) {
    var child = ChildSpec.worker(NAME, server).named(node.names().via(NAME)).standingBy();
    node.system().start(Supervisor.oneForOne(child));
  }

  /** Stands for the asynchronous client of another service. */
  private static CompletableFuture<String> fetch(int page) {
    return new CompletableFuture<String>()
        .completeOnTimeout("page " + page, Work.STEP.toMillis(), TimeUnit.MILLISECONDS);
  }

  private record Export(int fromPage) {}

  private interface Exporter extends GenServer<ProcessContext, Export> {
    @Override
    default Init<ProcessContext> init(ProcessContext self) {
      return Init.ok(self).thenContinue(new Export(0));
    }
  }

  public static final class Faulty implements NodeModule {
    @Override
    public void start(RosterNode node) {
      startSingleton(node, AllPages::new);
    }

    private static final class AllPages implements Exporter {
      @Override
      public Next<ProcessContext> handle(Export export, ProcessContext self) {
        for (int page = export.fromPage(); page < PAGES; page++) {
          Work.perform(fetch(page).join() + " by " + self.pid());
        }
        self.send(self.pid(), new Export(0));
        return Next.proceed(self);
      }
    }
  }

  public static final class Correct implements NodeModule {
    @Override
    public void start(RosterNode node) {
      startSingleton(node, () -> new OnePage(node.names()));
    }

    private record OnePage(GlobalNames names) implements Exporter {
      @Override
      public Next<ProcessContext> handle(Export export, ProcessContext self) {
        String page = fetch(export.fromPage()).join();
        names
            .token(NAME, self.pid())
            .ifPresent(token -> Work.perform(page + " with token " + token));
        self.send(self.pid(), new Export((export.fromPage() + 1) % PAGES));
        return Next.proceed(self);
      }
    }
  }
}
