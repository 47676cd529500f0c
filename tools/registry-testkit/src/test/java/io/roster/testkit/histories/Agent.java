package io.roster.testkit.histories;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.node.RosterNode;
import io.roster.node.names.GlobalNames;
import io.roster.node.names.NameEvent;
import io.roster.testkit.histories.Fact.Call;
import io.roster.testkit.histories.Fact.Owner;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The program of one seed on one node. It uses only public API, and records what it sees. */
final class Agent {
  private static final Duration WAIT = Duration.ofMillis(300);

  private final ClusterRun run;
  private final RosterNode node;
  private final GlobalNames names;

  /** The owners that watch their token of a name. Confined to the listeners. */
  private final SetMultimap<String, Pid> watched = HashMultimap.create();

  private final Fact.Node place;
  private final NameJournal journal;
  private final Pid process;

  /** The name under which each linked or monitored process was found. */
  private final Map<Pid, String> followed = new HashMap<>();

  Agent(ClusterRun run, RosterNode node, String prefix, NameJournal journal) {
    this.run = run;
    this.node = node;
    this.journal = journal;
    names = node.names();
    place = new Fact.Node(node.id());
    var _ = names.watchPrefix(prefix, this::onEvent);
    process = node.system().spawn(this::serve);
  }

  void send(Step step) {
    var _ = node.system().send(process, step);
  }

  private void serve(ProcessContext self) {
    self.trapExits(true);
    while (!run.hasStopped(node)) {
      Object message = self.receive();
      run.guarded(
          node,
          () -> {
            switch (message) {
              case Step step -> perform(self, step);
              case Signal.Exit exit -> onExit(exit.from(), exit.reason());
              case Signal.Down(_, Pid pid, var reason) -> onExit(pid, reason);
              default -> throw new AssertionError("unexpected: " + message);
            }
          });
    }
  }

  private void perform(ProcessContext self, Step step) {
    var random = new SplittableRandom(step.choice());
    String name = step.name();
    RosterNode home = random.nextInt(4) == 0 ? run.anyNode(random) : node;
    boolean coin = random.nextBoolean();
    Optional<Pid> owner = look(name);
    switch (step.kind()) {
      case LOOK -> {}
      case REGISTER -> register(name, spawn(home));
      case REGISTER_TWO -> {
        Pid pid = spawn(home);
        register(name, pid);
        register(name + "/" + step.choice(), pid);
      }
      case TAKE_OVER -> takeOver(name, spawn(home));
      case TRANSFER -> owner.ifPresent(from -> transfer(name, from, spawn(home)));
      case UNREGISTER -> owner.ifPresent(pid -> unregister(name, pid));
      case HURRY -> hurry(name + "/" + step.choice(), spawn(home), coin);
      case EXIT -> owner.ifPresent(pid -> self.exit(pid, ExitReason.killed()));
      case FOLLOW -> owner.ifPresent(pid -> follow(self, name, pid, random));
      case AWAIT -> inBackground(() -> await(name, WAIT));
      case ASK_AS_CLIENT -> inBackground(() -> askAsClient(name, coin ? 0 : 1));
    }
  }

  private Pid spawn(RosterNode home) {
    try {
      Pid pid = home.system().spawn(ProcessContext::receive);
      if (!home.system().onExit(pid, (_, _) -> journal.add(new Fact.Ended(pid)))) {
        journal.add(new Fact.Ended(pid));
      }
      run.candidates.add(pid);
      return pid;
    } catch (RuntimeException e) {
      if (home.equals(node) || !run.hasStopped(home)) {
        throw e;
      }
      return spawn(node);
    }
  }

  private void register(String name, Pid pid) {
    ask(Call.REGISTER, name, pid, null, () -> names.registerAsync(key(name), pid, Map.of()));
  }

  private void transfer(String name, Pid from, Pid to) {
    ask(Call.TRANSFER, name, to, from, () -> names.transferAsync(key(name), from, to));
  }

  private void takeOver(String name, Pid pid) {
    Supplier<CompletableFuture<Registration>> request =
        () -> CompletableFuture.completedFuture(names.reRegister(name, pid));
    inBackground(() -> ask(Call.TAKE_OVER, name, pid, null, request));
  }

  private void ask(
      Call call,
      String name,
      Pid pid,
      @Nullable Pid from,
      Supplier<CompletableFuture<Registration>> request) {
    int asked = journal.add(new Fact.Asked(node.id(), call, name, pid, from));
    var _ =
        request
            .get()
            .whenComplete(
                (result, thrown) ->
                    run.guarded(
                        node,
                        () -> {
                          if (thrown != null) {
                            throw new AssertionError(thrown);
                          }
                          journal.add(new Fact.Answered(asked, result));
                          var _ = look(name);
                        }));
  }

  private void unregister(String name, Pid pid) {
    journal.add(new Fact.Asked(node.id(), Call.UNREGISTER, name, pid, null));
    names.unregisterAsync(key(name), pid);
  }

  private void hurry(String name, Pid pid, boolean registersAgain) {
    register(name, pid);
    unregister(name, pid);
    if (registersAgain) {
      register(name, pid);
    }
  }

  private void follow(ProcessContext self, String name, Pid pid, SplittableRandom random) {
    followed.put(pid, name);
    if (random.nextBoolean()) {
      self.link(pid);
    } else {
      var _ = self.monitor(pid);
    }
    if (random.nextBoolean()) {
      self.exit(pid, ExitReason.killed());
    }
  }

  /** Like a child that its supervisor has restarted, it at once looks for the next owner. */
  private void onExit(Pid pid, ExitReason reason) {
    String name = followed.get(pid);
    if (name == null || reason instanceof ExitReason.NoConnection) {
      return;
    }
    journal.add(new Fact.ExitSeen(node.id(), pid));
    await(name, Duration.ZERO);
    if (pid.serial() % 2 == 0) {
      transfer(name, pid, spawn(node));
    } else {
      register(name, spawn(node));
    }
  }

  private Optional<Pid> look(String name) {
    int began = journal.size();
    Optional<Owner> owner = names.claim(name).map(it -> new Owner(it.owner(), it.epoch()));
    journal.add(new Fact.Looked(place, began, "claim", name, owner));
    return owner.map(Owner::pid);
  }

  private void await(String name, Duration timeout) {
    int began = journal.size();
    Optional<Owner> owner = names.await(name, timeout).map(pid -> new Owner(pid, 0));
    journal.add(new Fact.Looked(place, began, "await", name, owner));
  }

  private void askAsClient(String name, int client) {
    int began = journal.size();
    if (run.client(client).whereis(name, WAIT) instanceof CallResult.Replied(var pid)) {
      var asker = new Fact.Client(client, 0);
      journal.add(new Fact.Looked(asker, began, "whereis", name, pid.map(it -> new Owner(it, 0))));
    }
  }

  private void onEvent(NameEvent event) {
    String name = event.name().value();
    Optional<Pid> none = Optional.empty();
    journal.add(
        switch (event) {
          case NameEvent.Registered(_, Pid now) ->
              new Fact.Heard(place, name, none, Optional.of(now));
          case NameEvent.Moved(_, Pid before, Pid now) ->
              new Fact.Heard(place, name, Optional.of(before), Optional.of(now));
          case NameEvent.Unregistered(_, Pid before) ->
              new Fact.Heard(place, name, Optional.of(before), none);
        });
    var _ = look(name);
    learnToken(name);
  }

  /** Each owner on this node watches its token, and never polls. */
  private void learnToken(String name) {
    names
        .whereis(name)
        .filter(owner -> owner.node().equals(node.id()) && watched.put(name, owner))
        .ifPresent(
            owner -> {
              LongConsumer told = it -> journal.add(new Fact.Told(name, new Owner(owner, it)));
              var _ = names.watchToken(name, owner, token -> token.ifPresent(told));
            });
  }

  /**
   * A blocked process would keep the cluster from moving its clock. The cluster does not wait for
   * other threads, so this returns only when the call has been made, or when the agent is killed. A
   * killed process cannot park, and would spin on a carrier thread that the call needs.
   */
  private void inBackground(Runnable call) {
    Thread thread = Thread.ofVirtual().start(() -> run.guarded(node, call));
    while (thread.isAlive()
        && thread.getState() != Thread.State.TIMED_WAITING
        && !Thread.currentThread().isInterrupted()) {
      LockSupport.parkNanos(20_000);
    }
  }

  private static ProcessName key(String name) {
    return new ProcessName(name);
  }
}
