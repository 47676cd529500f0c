package io.roster.testkit.drill.mistakes;

import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ServerSignal;
import io.roster.core.signal.ExitReason;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.Supervisor;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import java.util.function.Supplier;

/**
 * A server traps exits so that it can flush when it stops, and ignores all signals. So it also
 * ignores the loss of its name. It publishes until it is killed, and never flushes.
 *
 * @see <a href="https://github.com/elixir-horde/horde/issues/116">the advice for Horde</a>
 * @see <a href="https://github.com/akka/akka-core/issues/23751">the report for Akka</a>
 */
public final class IgnoredExit {
  private static final String NAME = "prices";

  private IgnoredExit() {}

  private static void startSingleton(RosterNode node, Supplier<Prices> server) {
    var child = ChildSpec.worker(NAME, server).named(node.names().via(NAME)).standingBy();
    node.system().start(Supervisor.oneForOne(child));
  }

  private record Tick() {}

  private interface Prices extends GenServer<ProcessContext, Tick> {
    @Override
    default Init<ProcessContext> init(ProcessContext self) {
      self.trapExits(true);
      return Init.ok(self).thenContinue(new Tick());
    }

    @Override
    default Next<ProcessContext> handle(Tick tick, ProcessContext self) {
      Work.perform("price from " + self.pid());
      self.sendAfter(Work.STEP, self.pid(), tick);
      return Next.proceed(self);
    }

    @Override
    default void terminate(ExitReason reason, ProcessContext self) {
      Work.perform("flush by " + self.pid());
    }
  }

  public static final class Faulty implements NodeModule {
    @Override
    public void start(RosterNode node) {
      startSingleton(node, IgnoringServer::new);
    }

    private static final class IgnoringServer implements Prices {
      @Override
      public Next<ProcessContext> handleSignal(ServerSignal signal, ProcessContext self) {
        return Next.proceed(self);
      }
    }
  }

  public static final class Correct implements NodeModule {
    @Override
    public void start(RosterNode node) {
      startSingleton(node, StoppingServer::new);
    }

    private static final class StoppingServer implements Prices {
      @Override
      public Next<ProcessContext> handleSignal(ServerSignal signal, ProcessContext self) {
        return signal instanceof ServerSignal.Exit(_, ExitReason reason)
            ? Next.stop(reason, self)
            : Next.proceed(self);
      }
    }
  }
}
