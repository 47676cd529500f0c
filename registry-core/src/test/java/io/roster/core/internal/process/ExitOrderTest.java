package io.roster.core.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Destination;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import io.roster.core.internal.hook.RemoteRouter;
import io.roster.core.naming.Registration;
import io.roster.core.process.SendResult;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class ExitOrderTest {

  private static final ProcessName NAME = new ProcessName("orders");

  @RegisterExtension final LocalNode node = new LocalNode();

  private ProcessRuntime system() {
    return ProcessRuntime.of(node.system());
  }

  private Pid named() {
    var registered = new Probe<Boolean>();
    Pid pid =
        system()
            .spawn(
                self -> {
                  self.register(NAME);
                  registered.put(true);
                  self.receive();
                });
    registered.next();
    return pid;
  }

  private void onOutgoing(Consumer<Signal> listener) {
    SignalGateway.of(system())
        .connect(
            new RemoteRouter() {
              @Override
              public SendResult route(Pid from, Destination to, Signal signal) {
                return route(from, to.nodeName(), signal);
              }

              @Override
              public SendResult route(Pid from, NodeName to, Signal signal) {
                listener.accept(signal);
                return SendResult.delivered();
              }
            });
  }

  @Test
  void names_are_released_before_watchers_are_notified() {
    Pid pid = named();
    var namesThen = new Probe<Integer>();
    system().whenExited(pid, _ -> namesThen.put(system().stats().names()));

    system().exit(pid, ExitReason.killed());

    assertThat(namesThen.next()).isZero();
  }

  @Test
  void names_are_released_before_remote_links_and_monitors_fire() {
    var far = new NodeId(new NodeName("far"), 1);
    List<Object> seen = new ArrayList<>();
    onOutgoing(signal -> seen.addAll(List.of(signal.getClass(), system().stats().names())));
    Pid pid = named();
    SignalGateway.of(system()).deliver(new Pid(far, 1), pid, new Signal.Link(new Pid(far, 1)));
    SignalGateway.of(system()).deliver(new Pid(far, 1), pid, new Signal.Monitor(new Ref(far, 1)));

    system().exit(pid, ExitReason.killed());

    assertThat(seen).containsExactly(Signal.Exit.class, 0, Signal.Down.class, 0);
  }

  @Test
  void a_request_cancelled_while_sending_removes_its_remote_monitor() {
    List<Object> seen = new ArrayList<>();
    Request request = Request.of(system());
    onOutgoing(
        signal -> {
          if (signal instanceof Signal.Monitor) {
            request.cancel();
          }
          seen.add(signal.getClass());
        });

    request.send(new Pid(new NodeId(new NodeName("far"), 1), 1), "hello");

    assertThat(seen).endsWith(Signal.Monitor.class, Signal.Message.class, Signal.Demonitor.class);
  }

  @Test
  void a_hook_runs_after_the_exit_and_before_watchers_are_notified() {
    Pid pid = named();
    List<String> order = new ArrayList<>();
    system().whenExited(pid, _ -> order.add("watcher"));
    system().onExit(pid, (dead, _) -> order.add("hook, alive: " + system().isAlive(dead)));

    system().exit(pid, ExitReason.killed());

    assertThat(order).containsExactly("hook, alive: false", "watcher");
  }

  @Test
  void links_and_monitors_that_are_set_during_an_exit_fire_after_its_hooks() {
    var far = new Pid(new NodeId(new NodeName("far"), 1), 1);
    List<Object> seen = new ArrayList<>();
    SignalGateway gateway = SignalGateway.of(system());
    onOutgoing(signal -> seen.add(signal.getClass()));
    Pid pid = named();
    ProcessCell watcher = system().find(system().spawn(self -> self.receive())).orElseThrow();
    watcher.trapExits(true);
    system()
        .onExit(
            pid,
            (_, _) -> {
              system().whenExited(pid, _ -> seen.add("watch"));
              gateway.deliver(far, pid, new Signal.Link(far));
              gateway.deliver(far, pid, new Signal.Monitor(new Ref(far.node(), 1)));
              system().linker.link(watcher, pid);
              var _ = system().linker.monitor(watcher, pid);
              seen.add(List.of(watcher.info().links().size(), watcher.info().monitors()));
            });

    system().exit(pid, ExitReason.killed());

    assertThat(seen).containsExactly(List.of(1, 1), "watch", Signal.Exit.class, Signal.Down.class);
    assertThat(watcher.isLinkedTo(pid)).isFalse();
    assertThat(watcher.info().monitors()).isZero();
  }

  @Test
  void a_process_that_dies_during_registration_gets_no_name() {
    Pid pid = system().spawn(self -> self.receive());
    var table =
        new ConcurrentHashMap<ProcessName, ProcessCell>() {
          private static final long serialVersionUID = 1L;

          @Override
          public ProcessCell putIfAbsent(ProcessName name, ProcessCell cell) {
            system().exit(pid, ExitReason.killed());
            return super.putIfAbsent(name, cell);
          }
        };
    var names = new LocalNames(system(), table);

    Registration claim = names.register(NAME, pid);

    assertThat(claim).isEqualTo(new Registration.NotAlive(NAME, pid));
    assertThat(names.size()).isZero();
  }

  @Test
  void a_name_can_be_taken_from_a_holder_that_is_exiting() {
    Pid dead = system().spawn(self -> self.receive());
    Pid next = system().spawn(self -> self.receive());
    var table = new ConcurrentHashMap<ProcessName, ProcessCell>();
    table.put(NAME, system().find(dead).orElseThrow());
    system().exit(dead, ExitReason.killed());
    var names = new LocalNames(system(), table);

    assertThat(names.register(NAME, next)).isEqualTo(new Registration.Registered(NAME, next));

    assertThat(names.whereis(NAME)).contains(next);
    assertThat(names.unregister(NAME, next)).isTrue();
  }
}
