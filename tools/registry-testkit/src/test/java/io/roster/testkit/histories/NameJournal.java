package io.roster.testkit.histories;

import static java.util.stream.Collectors.joining;

import io.roster.testkit.histories.NameChecker.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The history of one seed. Thread-safe. */
public final class NameJournal {
  private static final int EXCERPT_LINES = 40;

  private final List<Fact> facts = new ArrayList<>();

  /** Returns the number of the new line. */
  public synchronized int add(Fact fact) {
    facts.add(fact);
    return facts.size() - 1;
  }

  public synchronized int size() {
    return facts.size();
  }

  public synchronized List<Fact> facts() {
    return List.copyOf(facts);
  }

  /** The last lines up to the violation that concern its name, its owners or the whole cluster. */
  public synchronized String excerpt(Violation violation) {
    String name = violation.name();
    List<String> lines =
        IntStream.rangeClosed(0, violation.line())
            .filter(line -> concerns(facts.get(line), name))
            .filter(line -> !isOfOthers(facts.get(line), violation.line()))
            .mapToObj(line -> "%5d %s".formatted(line, describe(facts.get(line), name)))
            .toList();
    return lines.stream().skip(Math.max(0, lines.size() - EXCERPT_LINES)).collect(joining("\n"));
  }

  /** What the other places see would hide what matters, unless the line judges them all. */
  private boolean isOfOthers(Fact fact, int violation) {
    Fact.Place judged = placeOf(facts.get(violation));
    Fact.Place place = placeOf(fact);
    return place != null && (judged == null ? fact instanceof Fact.Looked : !place.equals(judged));
  }

  private static Fact.@Nullable Place placeOf(Fact fact) {
    return switch (fact) {
      case Fact.Looked it -> it.place();
      case Fact.Heard it -> it.place();
      default -> null;
    };
  }

  private boolean concerns(Fact fact, String name) {
    return switch (fact) {
      case Fact.Fault _, Fact.Settled _, Fact.Stopped _ -> true;
      case Fact.Met _ -> false;
      case Fact.Asked it -> it.name().equals(name);
      case Fact.Answered it -> concerns(facts.get(it.asked()), name);
      case Fact.Looked it -> it.name().equals(name);
      case Fact.Heard it -> it.name().equals(name);
      case Fact.Told it -> it.name().equals(name);
      case Fact.ExitSeen it -> concerns(new Fact.Ended(it.pid()), name);
      case Fact.Ended(var pid) ->
          facts.stream()
              .anyMatch(
                  it ->
                      it instanceof Fact.Asked asked
                          && asked.name().equals(name)
                          && asked.pid().equals(pid));
    };
  }

  private static String describe(Fact fact, String name) {
    if (!(fact instanceof Fact.Settled settled)) {
      return fact.toString().replace("name=" + name + ", ", "").replace("Optional", "");
    }
    var views = new TreeMap<String, Object>();
    settled.paused().forEach(node -> views.put(node.toString(), "paused"));
    settled
        .views()
        .forEach(
            (node, view) -> {
              Fact.Owner owner = view.names().get(name);
              views.put(
                  "side " + view.side() + " " + node + (view.works() ? "" : " without quorum"),
                  owner == null ? "-" : owner.pid());
            });
    return "Settled" + views;
  }
}
