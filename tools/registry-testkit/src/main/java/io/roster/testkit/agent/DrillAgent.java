package io.roster.testkit.agent;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.net.membership.MemberEvent;
import io.roster.net.membership.Membership;
import io.roster.node.names.GlobalNames;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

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
  private final Consumer<AgentLine> output;
  private final Map<Integer, Pid> holders = new ConcurrentHashMap<>();

  DrillAgent(
      ProcessSystem system, GlobalNames names, Membership membership, Consumer<AgentLine> output) {
    this.system = system;
    this.names = names;
    this.output = output;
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
      case "replica" -> output.accept(replica(line.number(0)));
      case "alive" -> output.accept(alive(line.number(0)));
      default ->
          throw new IllegalArgumentException(
              "expected claim, remove, replica or alive, got: " + line.verb());
    }
  }

  private void claim(int id, ProcessName name) {
    var pid = system.spawn(new ClaimProcess(id, name, names, output));
    holders.put(id, pid);
    system.whenExited(pid, reason -> output.accept(AgentLine.of("ended", id, reason)));
  }

  private AgentLine replica(int request) {
    var words = new ArrayList<>();
    words.add(request);
    names
        .names()
        .forEach(
            (name, pid) -> {
              if (!name.value().startsWith(TrafficAgent.RACE)) {
                words.add(name);
                words.add(pid);
              }
            });
    return AgentLine.of("replica", words.toArray());
  }

  private AgentLine alive(int request) {
    var words = new ArrayList<>();
    words.add(request);
    holders.forEach(
        (id, pid) -> {
          if (system.isAlive(pid)) {
            words.add(id);
          }
        });
    return AgentLine.of("alive", words.toArray());
  }

  private void onMember(MemberEvent event) {
    var name = event.member().id().name();
    switch (event) {
      case MemberEvent.Up _ -> output.accept(AgentLine.of("up", name));
      case MemberEvent.Down _ -> output.accept(AgentLine.of("down", name));
      case MemberEvent.Suspected _, MemberEvent.Refuted _, MemberEvent.Updated _ -> {}
    }
  }
}
