package io.roster.node.admin.internal.registry;

import com.google.common.base.Utf8;
import com.google.gson.JsonParser;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.ProcessName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.admin.Json;
import io.roster.node.admin.picture.AdminFrame.Reply;
import io.roster.node.admin.picture.PeerChannel;
import io.roster.node.fleet.KeptStates;
import io.roster.node.internal.NodeParts;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.HistoryReport;
import io.roster.node.names.internal.history.NameHistory;
import io.roster.node.names.internal.history.NameHistory.Recalled;
import io.roster.node.names.internal.history.OwnerEnd;
import io.roster.node.names.internal.history.OwnerNote;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Collects what the nodes remember of the owners of names. Thread-safe. */
public record ClusterHistory(NodeParts parts, PeerChannel peers) {
  /** Only other nodes can ask for this. No name contains the line break that separates them. */
  public static final String RECALL = "RECALL names";

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int NAMES_MAX = 500;

  record Replies(List<Recalled> recalled, List<String> silent) {}

  public void install(AdminRoutes routes) {
    routes.get(
        "/history",
        it -> it.query().containsKey("name") ? ofName(it.required("name")) : ofLosses());
  }

  public Recalled recall(AdminRoutes.Request request) {
    return recall(request.segments());
  }

  private Recalled recall(Map<String, String> question) {
    var history = NameHistory.of(parts.system());
    String names = question.get("names");
    return names == null ? history.recallStates() : history.recall(names.lines().toList());
  }

  /** The latest states that workers have merged or kept. It does not read the store. */
  Collection<OwnerNote> states(Duration timeout) {
    return ask(Map.of(), _ -> true, timeout).recalled().stream()
        .flatMap(it -> it.notes().stream())
        .collect(Collectors.toMap(OwnerNote::key, it -> it, OwnerNote::orBetter))
        .values();
  }

  private HistoryReport ofName(String text) {
    String name = new ProcessName(text).value();
    String lock = Claim.LOCK_PREFIX + name;
    boolean canBeLock = Utf8.encodedLength(lock) <= ProcessName.BYTES_MAX;
    return report(canBeLock ? List.of(name, lock) : List.of(name), keptStates(), false);
  }

  private HistoryReport ofLosses() {
    CompletableFuture<Recalled> kept = keptStates();
    List<Recalled> losses = ask(List.of(), _ -> true, TIMEOUT).recalled();
    losses.add(kept.join());
    List<String> names = HistoryReport.namesIn(losses);
    return report(names.stream().limit(NAMES_MAX).toList(), kept, names.size() > NAMES_MAX);
  }

  private HistoryReport report(
      List<String> names, CompletableFuture<Recalled> kept, boolean isCut) {
    Replies replies = ask(names, _ -> true, TIMEOUT);
    List<OwnerNote> states =
        kept.join().notes().stream().filter(it -> names.contains(it.name())).toList();
    replies.recalled().add(ofStore(states, isCut || kept.join().truncated()));
    return HistoryReport.of(replies.recalled(), replies.silent());
  }

  /** Only the store knows them all, and it may be away. */
  private CompletableFuture<Recalled> keptStates() {
    Recalled unread = ofStore(List.of(), true);
    return CompletableFuture.supplyAsync(
            parts.fleet().admin().keptStates()::list, Thread::startVirtualThread)
        .thenApply(all -> ofStore(all.stream().map(ClusterHistory::noteOf).toList(), false))
        .exceptionally(_ -> unread)
        .completeOnTimeout(unread, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static Recalled ofStore(List<OwnerNote> states, boolean isCut) {
    return new Recalled("", states, Long.MAX_VALUE, isCut);
  }

  private static OwnerNote noteOf(KeptStates.KeptState state) {
    long sinceMs = state.since().toEpochMilli();
    var grant = OwnerNote.ofState(state.id(), state.node(), sinceMs);
    return new OwnerNote(state.worker().value(), grant, sinceMs, OwnerEnd.KEPT, "", false);
  }

  /** Asks this node, and at once all other members that match. */
  Replies ask(List<String> names, Predicate<NodeId> nodes, Duration timeout) {
    return ask(Map.of("names", String.join("\n", names)), nodes, timeout);
  }

  private Replies ask(Map<String, String> question, Predicate<NodeId> nodes, Duration timeout) {
    var pending = new TreeMap<String, CompletableFuture<Optional<Reply>>>();
    for (Member member : parts.membership().members()) {
      NodeId node = member.id();
      if (member.state() != MemberState.LEFT
          && nodes.test(node)
          && !node.equals(parts.system().node())) {
        pending.put(
            node.name().value(),
            CompletableFuture.supplyAsync(
                () ->
                    member.isUp()
                        ? peers.ask(node.name(), RECALL, question, timeout)
                        : Optional.empty(),
                Thread::startVirtualThread));
      }
    }
    var replies = new Replies(new ArrayList<>(), new ArrayList<>());
    replies.recalled.add(recall(question));
    pending.forEach(
        (node, reply) -> {
          switch (reply.join().orElse(null)) {
            case Reply it when it.status() == 200 ->
                replies.recalled.add(Json.read(JsonParser.parseString(it.json()), Recalled.class));
            case null, default -> replies.silent.add(node);
          }
        });
    return replies;
  }
}
