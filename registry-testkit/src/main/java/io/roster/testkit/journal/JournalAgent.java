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

/**
 * Does what a drill asks a node for: {@code start ID COUNT} starts journals, {@code state ID} tells
 * how the node sees the cluster, {@code placed ID} whether all journals run where they belong,
 * {@code copies ID} whether every record has its copies, {@code kept ID} which states could not be
 * merged after a split. Confined to one thread.
 */
final class JournalAgent {

  private final RosterNode node;
  private final LiveJournals journals;
  private final Consumer<AgentLine> tell;

  JournalAgent(RosterNode node, LiveJournals journals, Consumer<AgentLine> tell) {
    this.node = node;
    this.journals = journals;
    this.tell = tell;
  }

  void on(AgentLine line) {
    switch (line.verb()) {
      case "start" -> tell.accept(start(line.number(0), line.number(1)));
      case "state" -> tell.accept(state(line.number(0)));
      case "placed" -> tell.accept(AgentLine.of("placed", line.number(0), areAllPlaced()));
      case "kept" -> tell.accept(kept(line.number(0)));
      case "copies" -> tell.accept(AgentLine.of("copies", line.number(0), node.hasAllCopies()));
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

  /* Tells what every kept state holds, and then how many there are. */
  private AgentLine kept(int request) {
    var states = node.keptStates().list();
    for (var state : states) {
      try {
        node.keptStates()
            .read(state.worker(), state.id())
            .ifPresent(kept -> tellHeld(state.worker().value(), (Journal.State) kept));
      } catch (Exception e) {
        throw new IllegalStateException("cannot read " + state, e);
      }
    }
    return AgentLine.of("kept", request, states.size());
  }

  private void tellHeld(String journal, Journal.State state) {
    state
        .contents()
        .byWriter()
        .forEach((writer, entries) -> tell.accept(new Held(journal, writer, entries).toLine()));
  }

  /* Words: the question, how many nodes are up, how many journals run, the names of those here. */
  private AgentLine state(int request) {
    var words = new ArrayList<>();
    words.add(request);
    words.add(node.membership().members().stream().filter(Member::isUp).count());
    words.add(node.fleet().workers().stream().filter(worker -> worker.pid().isPresent()).count());
    words.addAll(journals.alive(node.system()::isAlive));
    return AgentLine.of("state", words.toArray());
  }
}
