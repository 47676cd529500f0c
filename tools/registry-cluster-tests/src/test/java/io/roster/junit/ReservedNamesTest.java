package io.roster.junit;

import static io.roster.junit.Owners.idle;
import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.naming.Via;
import io.roster.core.supervisor.ChildResult;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.DynamicSupervisor;
import io.roster.node.RosterNode;
import io.roster.node.locks.HeldLock;
import io.roster.node.locks.LockResult;
import io.roster.node.names.GlobalNames;
import java.util.List;
import java.util.Map;

/** No call on names takes a lock, or the name of a worker. */
class ReservedNamesTest {
  private final Scripted words = new Scripted();

  @ModeTest
  void a_lock_stays_with_its_holder(Mode mode) {
    try (var cluster = mode.start(2)) {
      RosterNode b = cluster.node("b");
      HeldLock lock = cluster.node("a").locks().tryLock("l").orElseThrow();
      var name = new ProcessName("$lock/l");
      Pid holder = b.names().await(name, TIMEOUT).orElseThrow();
      Pid taker = idle(b);

      for (RosterNode node : cluster.nodes()) {
        GlobalNames names = node.names();
        assertRefused(takeovers(names, name, holder, taker), "reserved");
        assertRefused(registrations(names, name, taker), "reserved");
        assertRefused(registrations(names, new ProcessName("$lock/free"), taker), "reserved");
        assertThatIllegalArgumentException().isThrownBy(() -> names.unregister(name, holder));
        assertThatIllegalArgumentException().isThrownBy(() -> names.unregisterAsync(name, holder));
        assertThatIllegalArgumentException().isThrownBy(() -> names.via(name.value()));
      }
      ChildSpec child =
          ChildSpec.task("c", self -> self.receive())
              .named(new Via(b.names(), new ProcessName("$lock/free")));

      assertThat(b.system().start(DynamicSupervisor.create()).startChild(child))
          .isInstanceOf(ChildResult.Failed.class)
          .asString()
          .contains("reserved");
      assertThat(lock.isHeld()).isTrue();
      assertThat(b.locks().tryLock("l")).isInstanceOf(LockResult.Busy.class);
    }
  }

  @ModeTest
  void a_worker_keeps_its_name_whether_it_runs_or_not(Mode mode) {
    try (var cluster = mode.start(2, it -> it.worker(words.perId))) {
      RosterNode a = cluster.node("a");
      var worker = a.worker(words.perId, "1");
      words.write(worker, "first");
      var name = new ProcessName("words/1");
      Pid running = a.names().await(name, TIMEOUT).orElseThrow();
      Pid taker = idle(a);

      assertRefused(takeovers(a.names(), name, running, taker), "worker");
      assertThat(registrations(a.names(), name, taker))
          .containsOnly(new Registration.AlreadyRegistered(name, running));
      assertThat(a.names().unregister(name, running)).isFalse();
      var unused = new ProcessName("words/2");
      assertRefused(registrations(a.names(), unused, taker), "worker");
      assertRefused(takeovers(a.names(), unused, running, taker), "worker");

      words.write(worker, "second");
      assertThat(a.names().whereis(name)).contains(running);
    }
  }

  private static List<Registration> registrations(GlobalNames names, ProcessName name, Pid pid) {
    return List.of(
        names.register(name, pid),
        names.registerAsync(name, pid, Map.of("k", "v")).join(),
        names.registerAll(Map.of(name, pid)).values().iterator().next());
  }

  private static List<Registration> takeovers(
      GlobalNames names, ProcessName name, Pid owner, Pid taker) {
    return List.of(
        names.reRegister(name, taker),
        names.reRegister(name, taker, Map.of("k", "v")),
        names.transfer(name, owner, taker),
        names.transferAsync(name, owner, taker).join(),
        names.updateMetadata(name, owner, Map.of("k", "v")));
  }

  private static void assertRefused(List<Registration> results, String why) {
    assertThat(results)
        .allMatch(it -> it instanceof Registration.Refused(_, String text) && text.contains(why));
  }
}
