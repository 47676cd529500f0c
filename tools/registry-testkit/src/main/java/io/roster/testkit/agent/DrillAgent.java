package io.roster.testkit.agent;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.Membership;
import io.roster.node.names.GlobalNames;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Executes {@code claim ID NAME}, {@code remove ID}, {@code replica N} and {@code alive N}, and
 * reports membership changes as {@code up NODE} and {@code down NODE}. Thread-safe.
 *
 * <p>Commands arrive on standard input, which cuts do not affect. With a management network, a
 * wrong bind address could let nodes bypass the cut.
 */
final class DrillAgent {

  private final ProcessSystem system;
  private final GlobalNames names;
  private final Map<Integer, Pid> holders = new ConcurrentHashMap<>();

  DrillAgent(ProcessSystem system, GlobalNames names, Membership membership) {
    this.system = system;
    this.names = names;
    membership.subscribe(this::onMember);
  }

  void on(AgentLine line) {
    switch (line.verb()) {
      case "claim" -> claim(line.number(0), new ProcessName(line.word(1)));
      case "remove" -> {
        var holder = holders.get(line.number(0));
        if (holder != null) {
          var _ = system.send(holder, new ClaimProcess.Release());
        }
      }
      case "replica" -> System.out.println(replica(line.number(0)));
      case "alive" -> System.out.println(alive(line.number(0)));
      default ->
          throw new IllegalArgumentException(
              "expected claim, remove, replica or alive, got: " + line.verb());
    }
  }

  private void claim(int id, ProcessName name) {
    var pid = system.spawn(new ClaimProcess(id, name, names));
    holders.put(id, pid);
    system.whenExited(pid, reason -> AgentLine.print("ended", id, reason));
  }

  private AgentLine replica(int request) {
    var words =
        names.names().entrySet().stream()
            .filter(it -> !it.getKey().value().startsWith(TrafficAgent.RACE))
            .<Object>flatMap(it -> Stream.of(it.getKey(), it.getValue()));
    return AgentLine.of("replica", request).plus(words);
  }

  private AgentLine alive(int request) {
    var alive = holders.entrySet().stream().filter(it -> system.isAlive(it.getValue()));
    return AgentLine.of("alive", request).plus(alive.map(Map.Entry::getKey));
  }

  private void onMember(MemberEvent event) {
    var name = event.member().id().name();
    switch (event) {
      case MemberEvent.Up _ -> AgentLine.print("up", name);
      case MemberEvent.Down _ -> AgentLine.print("down", name);
      case MemberEvent.Suspected _, MemberEvent.Refuted _, MemberEvent.Updated _ -> {}
    }
  }
}
