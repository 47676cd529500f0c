package io.roster.testkit.histories;

import static io.roster.testkit.histories.Attempt.NEVER;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.testkit.histories.Fact.Answered;
import io.roster.testkit.histories.Fact.Asked;
import io.roster.testkit.histories.Fact.Call;
import io.roster.testkit.histories.Fact.Heard;
import io.roster.testkit.histories.Fact.Looked;
import io.roster.testkit.histories.Fact.Node;
import io.roster.testkit.histories.Fact.Owner;
import io.roster.testkit.histories.Fact.Place;
import io.roster.testkit.histories.Fact.Settled;
import io.roster.testkit.histories.Fact.View;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Judges a history, line by line. Pure.
 *
 * <p>It holds a lookup only to the lines before its start. Listeners can lag, so it holds an event
 * only to the earlier events of its place, and to the lines before the cluster last settled. A
 * history therefore passes in any order of threads that the guarantees allow.
 */
public final class NameChecker {

  /** A broken rule, in this line of the history. */
  public record Violation(Rule rule, int line, String name, String detail) {}

  private record Sighting(int line, Owner owner) {}

  private final List<Fact> facts;
  private final List<Violation> violations = new ArrayList<>();
  private final Table<String, Pid, Attempt> attempts = HashBasedTable.create();
  private final Map<Pid, Integer> ended = new HashMap<>();
  private final Map<NodeId, Integer> stopped = new HashMap<>();
  private final Table<NodeId, NodeId, Integer> met = HashBasedTable.create();
  private final Table<NodeId, Pid, Integer> exitsSeen = HashBasedTable.create();
  private final Table<NodeId, String, Optional<Pid>> heard = HashBasedTable.create();
  private final Table<NodeId, String, Sighting> sightings = HashBasedTable.create();

  /** For each name and each takeover of it, the line after which that cannot take effect. */
  private final Table<String, Integer, Integer> takeovers = HashBasedTable.create();

  private final TreeMap<Integer, Settled> settled =
      new TreeMap<>(Map.of(-1, new Settled(Map.of(), Set.of(), false)));

  /** The last line that was written during a fault, or {@code NEVER} while one lasts. */
  private int faultUntil = -1;

  private int line;

  private NameChecker(List<Fact> facts) {
    this.facts = facts;
  }

  public static List<Violation> check(List<Fact> facts) {
    var checker = new NameChecker(facts);
    for (Fact fact : facts) {
      checker.apply(fact);
      checker.line++;
    }
    return checker.violations;
  }

  private void apply(Fact fact) {
    switch (fact) {
      case Fact.Fault _ -> faultUntil = NEVER;
      case Fact.Stopped(var node) -> stopped.putIfAbsent(node, line);
      case Fact.Met(var node, var peer) -> met.row(node).putIfAbsent(peer, line);
      case Fact.Ended(var pid) -> ended.putIfAbsent(pid, line);
      case Fact.ExitSeen(var node, var pid) -> exitsSeen.row(node).putIfAbsent(pid, line);
      case Fact.Told(var name, Owner(var pid, long token)) ->
          attempt(name, pid).toldToken = Math.max(attempt(name, pid).toldToken, token);
      case Asked it -> asked(it);
      case Answered it -> answered((Asked) facts.get(it.asked()), it);
      case Looked it when isRunning(it.place()) -> looked(it);
      case Heard it when isRunning(it.place()) -> heard(it);
      case Looked _, Heard _ -> {}
      case Settled it -> settle(it);
    }
  }

  private void asked(Asked request) {
    Attempt attempt = attempt(request.name(), request.pid());
    if (request.call() == Call.UNREGISTER) {
      attempt.isGivenUp = true;
      attempt.mustBeReleased |= request.node().equals(request.pid().node()) || isCalmSince(line);
      return;
    }
    attempt.ask(request, line);
    if (request.call() == Call.TAKE_OVER) {
      takeovers.put(request.name(), line, NEVER);
    } else if (request.from() != null) {
      attempt(request.name(), request.from()).isGivenUp = true;
    }
  }

  private void answered(Asked request, Answered answer) {
    Attempt attempt = attempt(request.name(), request.pid());
    if (attempt.asked == answer.asked()) {
      attempt.answered = line;
      attempt.result = answer.result();
    }
    if (request.call() == Call.TAKE_OVER && !(answer.result() instanceof Registration.Unknown)) {
      takeovers.put(request.name(), answer.asked(), line);
    }
    Pid actor =
        switch (answer.result()) {
          case Registration.AlreadyRegistered it -> it.owner();
          case Registration.Registered _ -> request.from();
          default -> null;
        };
    if (actor != null && !stopped.containsKey(request.node())) {
      checkNoExitSeen(request.node(), attempt(request.name(), actor), answer.asked());
    }
  }

  private void looked(Looked lookup) {
    lookup
        .owner()
        .ifPresent(it -> shown(lookup.place(), attempt(lookup.name(), it.pid()), lookup.began()));
    if (lookup.place() instanceof Node(var node)) {
      checkGrantIsVisible(node, lookup);
      lookup
          .owner()
          .ifPresent(
              owner -> {
                Attempt attempt = attempt(lookup.name(), owner.pid());
                checkNoExitSeen(node, attempt, lookup.began());
                checkRun(node, attempt, lookup.began());
                checkTokenGrows(node, lookup, owner);
              });
    }
  }

  private void heard(Heard event) {
    Place place = event.place();
    event.before().map(pid -> attempt(event.name(), pid)).ifPresent(it -> gone(event, it));
    event.now().map(pid -> attempt(event.name(), pid)).ifPresent(it -> announced(place, it));
    if (place instanceof Node(var node)) {
      Optional<Pid> last = heard.put(node, event.name(), event.now());
      if (last != null && !last.equals(event.before())) {
        report(Rule.EVENTS_FOLLOW_LOOKUPS, event.name(), "the last event had " + last);
      }
    }
  }

  private void gone(Heard event, Attempt attempt) {
    attempt.gone.put(event.place(), line);
    // The loser of a conflict keeps its name if the winner ends first.
    boolean mayBeRival =
        !isCalmSince(line)
            && event
                .now()
                .filter(it -> !attempt.pid.equals(attempt(attempt.name, it).from))
                .isPresent();
    if (event.place().equals(new Node(attempt.pid.node())) && !mayBeRival) {
      attempt.released = Math.min(attempt.released, line);
    }
  }

  private void announced(Place place, Attempt attempt) {
    if (place instanceof Node(var node)) {
      shown(place, attempt, line);
      checkRun(node, attempt, settled.lastKey());
    } else if (attempt.gone.containsKey(place) && !returnsOnSomeNode(attempt)) {
      // The cluster does not wait for the thread of a client's watch when it settles.
      checkReturn(place, attempt, line, -1);
    }
    attempt.gone.remove(place);
  }

  /** A client can hear of that return much later, so only the node's event is judged. */
  private boolean returnsOnSomeNode(Attempt attempt) {
    var places = new HashSet<Place>();
    for (Fact fact : facts) {
      if (fact instanceof Heard(Node place, String name, _, Optional<Pid> now)
          && name.equals(attempt.name)
          && now.equals(Optional.of(attempt.pid))
          && !places.add(place)) {
        return true;
      }
    }
    return false;
  }

  private void shown(Place place, Attempt attempt, int began) {
    Map.Entry<Integer, Settled> before = settled.lowerEntry(began);
    Set<NodeId> paused = before.getValue().paused();
    // A node that resumes has its old names at first, and a client may ask that node.
    boolean mayBeOld = place instanceof Node(var id) ? paused.contains(id) : !paused.isEmpty();
    int currentAt = mayBeOld ? -1 : before.getKey();
    if (attempt.requests == 0) {
      report(Rule.NOTHING_INVENTED, attempt, place + " shows it, and it has not asked");
    } else if (checkReturn(place, attempt, began, currentAt) && endOf(attempt) < currentAt) {
      report(Rule.NOTHING_STALE, attempt, place + " shows it after its end in " + endOf(attempt));
    }
  }

  /** A registration that was only out of reach may return, if it is still held then. */
  private boolean checkReturn(Place place, Attempt attempt, int began, int currentAt) {
    int gone = attempt.gone.getOrDefault(place, NEVER);
    boolean isWrong =
        gone < began
            && attempt.requests == 1
            && (endOf(attempt) < Math.max(gone, currentAt)
                || (place instanceof Node && isCalmSince(gone)));
    if (isWrong) {
      report(Rule.DEAD_STAY_DEAD, attempt, place + " shows it, and reported its end in " + gone);
    }
    return !isWrong;
  }

  private void checkNoExitSeen(NodeId node, Attempt attempt, int began) {
    int seen = exitsSeen.row(node).getOrDefault(attempt.pid, NEVER);
    if (seen < began) {
      report(Rule.NOTHING_AFTER_AN_EXIT, attempt, node + " has seen its exit in " + seen);
    }
  }

  private void checkRun(NodeId node, Attempt attempt, int knownAt) {
    NodeId home = attempt.pid.node();
    boolean isKnown =
        met.row(node).entrySet().stream()
            .anyMatch(it -> it.getValue() < knownAt && replaces(it.getKey(), home));
    if (isKnown || replaces(node, home)) {
      report(Rule.NO_EARLIER_RUN, attempt, node + " shows it, and knows a later run of its node");
    }
  }

  private static boolean replaces(NodeId later, NodeId earlier) {
    return later.name().equals(earlier.name()) && later.incarnation() > earlier.incarnation();
  }

  private void checkGrantIsVisible(NodeId node, Looked lookup) {
    for (Attempt attempt : attempts.row(lookup.name()).values()) {
      if (node.equals(attempt.caller)
          && attempt.answered < lookup.began()
          && isCalmSince(attempt.asked)
          && mustHold(attempt)
          && !endsBeforeSettling(attempt.pid)
          && !lookup.owner().map(Owner::pid).equals(Optional.of(attempt.pid))) {
        report(Rule.ONE_OWNER, attempt, node + " does not find it after the grant");
      }
    }
  }

  /** The line of an exit can come after its effects. */
  private boolean endsBeforeSettling(Pid pid) {
    return facts.subList(line, facts.size()).stream()
        .takeWhile(it -> !(it instanceof Settled))
        .anyMatch(it -> it.equals(new Fact.Ended(pid)) || it instanceof Fact.Fault);
  }

  /** Tokens start again from the clock after some faults. */
  private void checkTokenGrows(NodeId node, Looked lookup, Owner owner) {
    if (owner.token() == 0) {
      return;
    }
    Sighting last = sightings.put(node, lookup.name(), new Sighting(line, owner));
    if (last != null
        && last.line() < lookup.began()
        && isCalmSince(last.line())
        && !last.owner().pid().equals(owner.pid())
        && owner.token() <= last.owner().token()) {
      report(Rule.TOKENS_GROW, lookup.name(), "%s follows %s".formatted(owner, last.owner()));
    }
  }

  private void settle(Settled state) {
    state.views().forEach((node, view) -> checkView(state, node, view));
    for (Attempt attempt : attempts.values()) {
      View home = state.views().get(attempt.pid.node());
      if (home != null && mustHold(attempt)) {
        checkHolder(state, home, attempt);
      }
    }
    settled.put(line, state);
    faultUntil = Math.min(faultUntil, line);
  }

  private void checkView(Settled state, NodeId node, View view) {
    heard
        .row(node)
        .forEach(
            (name, last) -> {
              if (!last.equals(ownerIn(view, name))) {
                report(Rule.EVENTS_FOLLOW_LOOKUPS, name, node + "'s last event had " + last);
              }
            });
    view.names()
        .forEach(
            (name, owner) -> {
              Attempt attempt = attempt(name, owner.pid());
              View home = state.views().get(owner.pid().node());
              if (home == null || home.side() != view.side() || endOf(attempt) != NEVER) {
                report(Rule.NOTHING_STALE, attempt, node + " still shows it");
              } else if (attempt.requests == 0 || attempt.isRefused()) {
                report(Rule.NOTHING_INVENTED, attempt, node + " shows it after " + attempt.result);
              } else if (attempt.mustBeReleased) {
                report(Rule.CALLS_IN_ORDER, attempt, node + " shows it after its release");
              } else if (view.works()) {
                checkAgreement(state, view, attempt, owner);
              }
            });
  }

  private void checkAgreement(Settled state, View view, Attempt attempt, Owner owner) {
    state
        .views()
        .forEach(
            (node, other) -> {
              if (worksWith(state, view, other) && !owner.equals(other.names().get(attempt.name))) {
                report(Rule.ONE_OWNER, attempt, node + " has " + other.names().get(attempt.name));
              }
            });
  }

  private void checkHolder(Settled state, View home, Attempt holder) {
    state
        .views()
        .forEach(
            (node, view) -> {
              if (worksWith(state, home, view)
                  && !ownerIn(view, holder.name).equals(Optional.of(holder.pid))) {
                Rule rule = holder.requests > 1 ? Rule.CALLS_IN_ORDER : Rule.ONE_OWNER;
                report(rule, holder, node + " does not show this living owner");
              }
            });
    Owner owner = home.names().get(holder.name);
    if (owner != null
        && owner.pid().equals(holder.pid)
        && holder.toldToken != 0
        && holder.toldToken != owner.token()) {
      String detail = "it knows %d, and has %d".formatted(holder.toldToken, owner.token());
      report(Rule.OWNER_KNOWS_ITS_TOKEN, holder, detail);
    }
  }

  private static boolean worksWith(Settled state, View one, View other) {
    return other.works() && (state.hasVoters() || one.side() == other.side());
  }

  private static Optional<Pid> ownerIn(View view, String name) {
    return Optional.ofNullable(view.names().get(name)).map(Owner::pid);
  }

  /** Whether it was granted, its owner lives, and no request can have taken it away. */
  private boolean mustHold(Attempt attempt) {
    return attempt.isGranted()
        && !attempt.isGivenUp
        && exitOf(attempt.pid) == NEVER
        && takeovers.row(attempt.name).entrySet().stream()
            .allMatch(it -> it.getKey() == attempt.asked || it.getValue() < attempt.asked);
  }

  private int endOf(Attempt attempt) {
    return Math.min(exitOf(attempt.pid), attempt.requests == 1 ? attempt.released : NEVER);
  }

  private int exitOf(Pid pid) {
    return Math.min(ended.getOrDefault(pid, NEVER), stopped.getOrDefault(pid.node(), NEVER));
  }

  private boolean isCalmSince(int since) {
    return faultUntil < since;
  }

  private boolean isRunning(Place place) {
    return !(place instanceof Node(var id) && stopped.containsKey(id));
  }

  private Attempt attempt(String name, Pid pid) {
    return attempts.row(name).computeIfAbsent(pid, _ -> new Attempt(name, pid));
  }

  private void report(Rule rule, Attempt attempt, String detail) {
    report(rule, attempt.name, attempt.pid + ": " + detail);
  }

  private void report(Rule rule, String name, String detail) {
    violations.add(new Violation(rule, line, name, detail));
  }
}
