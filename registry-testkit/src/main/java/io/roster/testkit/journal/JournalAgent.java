package io.roster.testkit.journal;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.membership.Member;
import io.roster.node.RosterNode;
import io.roster.node.fleet.WorkerStart;
import io.roster.testkit.agent.AgentLine;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Executes a drill's commands on a node. The first word of each command is a request id. */
final class JournalAgent {

  private final RosterNode node;
  private final Map<Pid, ProcessName> journals;
  private final Consumer<AgentLine> print;

  JournalAgent(RosterNode node, Map<Pid, ProcessName> journals, Consumer<AgentLine> print) {
    this.node = node;
    this.journals = journals;
    this.print = print;
  }

  void on(AgentLine line) {
    switch (line.verb()) {
      case "start" -> print.accept(start(line.number(0), line.number(1)));
      case "state" -> print.accept(state(line.number(0)));
      case "placed" -> print.accept(AgentLine.of("placed", line.number(0), areAllPlaced()));
      case "kept" -> print.accept(kept(line.number(0)));
      case "copies" -> print.accept(AgentLine.of("copies", line.number(0), node.hasAllCopies()));
      default ->
          throw new IllegalArgumentException(
              "expected start, state, placed, kept or copies, got: " + line.verb());
    }
  }

  private AgentLine start(int request, int count) {
    Map<String, CompletableFuture<WorkerStart>> starts = new LinkedHashMap<>();
    for (var name : JournalModule.names(count)) {
      starts.put(
          name, node.fleet().startAsync(new ProcessName(name), JournalModule.typeOf(name), ""));
    }
    var words = new ArrayList<>();
    words.add(request);
    starts.forEach(
        (name, start) -> {
          if (!(start.join() instanceof WorkerStart.Started)) {
            words.add(name + ": " + start.join());
          }
        });
    return AgentLine.of("started", words.toArray());
  }

  private boolean areAllPlaced() {
    return node.fleet().workers().stream()
        .allMatch(worker -> worker.pid().map(Pid::nodeName).equals(worker.belongsOn()));
  }

  /** Prints the contents of the kept states and returns their number. */
  private AgentLine kept(int request) {
    var states = node.keptStates().list();
    for (var state : states) {
      try {
        node.keptStates()
            .read(state.worker(), state.id())
            .ifPresent(kept -> printEntries(state.worker().value(), (Journal.State) kept));
      } catch (Exception e) {
        throw new IllegalStateException("cannot read " + state, e);
      }
    }
    return AgentLine.of("kept", request, states.size());
  }

  private void printEntries(String journal, Journal.State state) {
    state
        .contents()
        .byWriter()
        .forEach(
            (writer, entries) ->
                print.accept(new WriterEntries(journal, writer, entries).toLine()));
  }

  /**
   * Words: request id, live nodes, running journals, and the name of each local journal process.
   */
  private AgentLine state(int request) {
    var words = new ArrayList<>();
    words.add(request);
    words.add(node.membership().members().stream().filter(Member::isUp).count());
    words.add(node.fleet().workers().stream().filter(worker -> worker.pid().isPresent()).count());
    journals.keySet().removeIf(pid -> !node.system().isAlive(pid));
    words.addAll(journals.values());
    return AgentLine.of("state", words.toArray());
  }
}
