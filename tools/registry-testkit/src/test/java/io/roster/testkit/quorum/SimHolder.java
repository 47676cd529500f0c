package io.roster.testkit.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import io.roster.core.identity.NodeId;
import io.roster.net.internal.lease.LoneGrants;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryRequest;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.leases.internal.protocol.ClientLeaseInput;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * A program outside the cluster that follows the documented rules. It renews each second, repeats a
 * request that fails on another node, and gives up one time to live after it sent its last
 * confirmed renewal.
 */
final class SimHolder {
  static final Duration TTL = Duration.ofSeconds(10);

  /** The clock of a node may be 5 % fast. */
  private static final long VALID_NANOS = (long) (TTL.toNanos() / 1.05);

  private static final int RENEWAL_TIMEOUT_MILLIS = 1_000;
  private static final int CHANGE_TIMEOUT_MILLIS = 6_000;

  enum State {
    OPENING,
    ALIVE,
    /** It has closed its lease, or has stopped without a word. */
    DONE,
    /** It had no confirmation in time, or has learned of the end. */
    LOST
  }

  /**
   * @param revision of the last metadata that was confirmed
   * @param shownBy for each node, the highest confirmed revision that it has shown
   */
  record Held(long token, int revision, Map<NodeId, Integer> shownBy) {}

  final String id;
  final Map<String, Held> names = new LinkedHashMap<>();
  State state = State.OPENING;
  String whyLost = "";

  /** Added to the metadata of its names. */
  Map<String, String> labels = Map.of();

  /** When it was told that the lease has ended, or that its close was confirmed. */
  long endedNanos = Long.MAX_VALUE;

  private final SimCluster cluster;
  private final LeaseChecker checker;
  private final List<Integer> entries;
  private final Set<String> changing = new HashSet<>();
  private final LoneGrants loneGrants;
  private long validUntilNanos;
  private long generation;
  private int node;
  private int revisions;

  SimHolder(SimCluster cluster, LeaseChecker checker, String id) {
    this(cluster, checker, id, checker.entries);
  }

  /** {@code entries} are the nodes that it sends its requests to. */
  SimHolder(SimCluster cluster, LeaseChecker checker, String id, List<Integer> entries) {
    this.entries = entries;
    this.cluster = cluster;
    this.checker = checker;
    this.id = id;
    loneGrants = new LoneGrants(id, TTL, now());
    node = cluster.any(entries);
    long sentNanos = now();
    send(
        ticket -> new ClientLeaseInput.Open(ticket, id, TTL.toNanos(), LeaseOrigin.UNKNOWN),
        RENEWAL_TIMEOUT_MILLIS,
        reply -> {
          state = reply instanceof RegistryReply.Opened ? State.ALIVE : State.DONE;
          validUntilNanos = sentNanos + VALID_NANOS;
          cluster.after(1_000, this::renew);
        });
  }

  boolean isAlive() {
    if (state == State.ALIVE && now() >= validUntilNanos) {
      lose("no renewal was confirmed in time");
    }
    return state == State.ALIVE;
  }

  boolean isIdle() {
    return changing.isEmpty();
  }

  boolean isChanging(String name) {
    return changing.contains(name);
  }

  private void lose(String why) {
    cluster.simulation.note(id + " is lost: " + why);
    state = State.LOST;
    whyLost = why;
    names.clear();
  }

  /** Some holders are behind a load balancer. */
  private void renew() {
    if (!isAlive()) {
      return;
    }
    node = cluster.random.nextInt(4) == 0 ? cluster.any(entries) : node;
    long sentNanos = now();
    request(
        new RegistryRequest.Renew(id),
        RENEWAL_TIMEOUT_MILLIS,
        reply -> {
          if (reply instanceof RegistryReply.Done(long kept, _)
              && kept != 0
              && names.values().stream().anyMatch(it -> it.token() > kept)) {
            lose("the voters have lost a grant");
          }
          boolean isConfirmed =
              reply instanceof RegistryReply.Done done
                  && !(done.isForNamesOnly() && usesLock())
                  && isAlive();
          validUntilNanos = isConfirmed ? sentNanos + VALID_NANOS : validUntilNanos;
          cluster.after(isConfirmed ? 1_000 : 100, this::renew);
          if (isConfirmed) {
            loneGrants.nextAudit(sentNanos).ifPresent(this::audit);
          }
        });
  }

  private boolean usesLock() {
    return Sets.union(names.keySet(), changing).stream().anyMatch(it -> held(it).isLock());
  }

  /** This class writes a lock with its prefix. */
  private static RegistryRequest.Held held(String name) {
    boolean isLock = name.startsWith(Claim.LOCK_PREFIX);
    return new RegistryRequest.Held(
        name.substring(isLock ? Claim.LOCK_PREFIX.length() : 0), isLock);
  }

  private void audit(RegistryRequest.Audit audit) {
    request(
        audit,
        CHANGE_TIMEOUT_MILLIS,
        reply -> loneGrants.audited(audit, reply).filter(_ -> isAlive()).ifPresent(this::lose));
  }

  /** Renews a lease that its holder has given up, as a careless program might. */
  void probe() {
    long sentNanos = now();
    node = cluster.any(entries);
    request(
        new RegistryRequest.Renew(id),
        CHANGE_TIMEOUT_MILLIS,
        reply -> {
          if (reply instanceof RegistryReply.Done && sentNanos > endedNanos) {
            checker.returned(this);
          }
        });
  }

  void acquire(String name, long waitMillis) {
    if (isAlive() && changing.add(name)) {
      int revision = cluster.random.nextBoolean() ? ++revisions : revisions;
      var metadata = new HashMap<>(labels);
      metadata.put("by", id);
      metadata.put("revision", Integer.toString(revision));
      var held = held(name);
      change(
          () ->
              new RegistryRequest.Acquire(
                  id, held.name(), held.isLock(), metadata, waitMillis, generation),
          reply -> {
            if (reply instanceof RegistryReply.Granted(long token, _)) {
              Held before = names.get(name);
              names.put(
                  name,
                  new Held(token, revision, before == null ? new HashMap<>() : before.shownBy));
              checker.granted(this, name, token, before);
            }
          });
    }
  }

  void release(String name) {
    if (isAlive() && changing.add(name)) {
      names.remove(name);
      var held = held(name);
      loneGrants.forget(held);
      change(
          () -> new RegistryRequest.Release(id, held.name(), held.isLock(), generation), _ -> {});
    }
  }

  private void change(Supplier<RegistryRequest.Change> next, Consumer<RegistryReply> then) {
    RegistryRequest.Change change = next.get();
    request(
        change,
        CHANGE_TIMEOUT_MILLIS,
        reply -> {
          cluster.simulation.note(() -> change + ": " + reply);
          if (!isAlive()) {
            changing.clear();
          } else if (reply instanceof RegistryReply.Failed failed) {
            assertThat(failed.problem())
                .isIn(RegistryReply.Problem.UNKNOWN, RegistryReply.Problem.UNAVAILABLE);
            if (failed.problem() == RegistryReply.Problem.UNKNOWN) {
              generation = Math.max(generation, change.generation() + 1);
            }
            cluster.after(100, () -> change(next, then));
          } else {
            changing.remove(LeasedName.of(change).value());
            loneGrants.changed(change, reply);
            then.accept(reply);
          }
        });
  }

  void close() {
    if (isAlive()) {
      stop();
      request(
          new RegistryRequest.Revoke(id),
          CHANGE_TIMEOUT_MILLIS,
          reply ->
              endedNanos =
                  reply instanceof RegistryReply.Done ? Math.min(endedNanos, now()) : endedNanos);
    }
  }

  void stop() {
    if (isAlive()) {
      cluster.simulation.note(id + " stops");
      state = State.DONE;
      names.clear();
    }
  }

  private void request(
      RegistryRequest.OfLease request, int timeoutMillis, Consumer<RegistryReply> then) {
    send(
        ticket -> new ClientLeaseInput.Request(ticket, request),
        timeoutMillis,
        reply -> {
          if (reply instanceof RegistryReply.Failed failed
              && failed.problem() == RegistryReply.Problem.ENDED) {
            endedNanos = Math.min(endedNanos, now());
            if (isAlive()) {
              lose(failed.detail());
            }
          }
          then.accept(reply);
        });
  }

  private void send(
      LongFunction<ClientLeaseInput> input, int timeoutMillis, Consumer<RegistryReply> then) {
    int target = node;
    var isOver = new AtomicBoolean();
    Consumer<RegistryReply> once =
        reply -> {
          if (!isOver.getAndSet(true)) {
            if (reply instanceof RegistryReply.Failed && node == target) {
              node = entries.get((entries.indexOf(node) + 1) % entries.size());
            }
            then.accept(reply);
          }
        };
    if (cluster.isReachable(target)) {
      cluster.nodes.get(target).clients.askAsIfBusy(input, once);
    }
    cluster.after(
        timeoutMillis,
        () -> once.accept(new RegistryReply.Failed(RegistryReply.Problem.UNKNOWN, "timeout")));
  }

  private long now() {
    return cluster.simulation.nowNanos();
  }

  @Override
  public String toString() {
    return id;
  }
}
