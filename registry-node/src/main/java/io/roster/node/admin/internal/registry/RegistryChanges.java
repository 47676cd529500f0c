package io.roster.node.admin.internal.registry;

import com.google.common.base.Suppliers;
import com.google.common.collect.EvictingQueue;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.common.internal.Inline;
import io.roster.node.leases.internal.LeaseDirectory;
import io.roster.node.leases.internal.message.LeaseMessage.End;
import io.roster.node.leases.internal.message.LeaseSummary;
import io.roster.node.names.NameEvent;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.history.OwnerEnd;
import io.roster.node.names.internal.history.OwnerNote;
import io.roster.node.names.internal.table.UpdateListener;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The latest changes of names, locks and leases that this node has seen. Thread-safe. */
final class RegistryChanges
    implements LeaseDirectory.Listener, NameEvent.Listener, UpdateListener.Separate, Inline {
  private static final int CHANGES_MAX = 100;

  /** The page asks again each second. */
  private static final Duration ASK_TIMEOUT = Duration.ofMillis(500);

  private static final Duration STATES_AGE = Duration.ofSeconds(2);

  /** A conflict or a supervisor can add to a reason for so long. */
  private static final long SETTLE_MILLIS = 15_000;

  private final long startMillis = System.currentTimeMillis();
  private final LeaseDirectory leases;
  private final Predicate<ProcessName> isWorker;
  private final ClusterHistory history;
  private final Supplier<Collection<OwnerNote>> states;
  private final Queue<Entry> latest = EvictingQueue.create(CHANGES_MAX);

  /**
   * The components are JSON keys.
   *
   * @param kind name, lock or lease
   * @param cause null unless an owner has ended. The verb does not depend on it
   * @param node of the owner that has ended; for a lease, its last host
   * @param holder describes that owner if it is a lease
   */
  record Change(
      long atMs,
      String kind,
      String subject,
      String verb,
      String detail,
      @Nullable OwnerEnd cause,
      String node,
      String holder,
      String reason,
      String remedy) {
    Change(long atMs, String kind, String subject, String verb, String detail) {
      this(atMs, kind, subject, verb, detail, null, "", "", "", "");
    }

    Change because(OwnerNote end) {
      String host = end.grant().pid().nodeName().value();
      String holder = end.grant().isLease() ? end.grant().claimHolder().describe() : "";
      return new Change(
          atMs, kind, subject, verb, detail, end.cause(), host, holder, end.reason(), end.remedy());
    }
  }

  /** A change, and the best reason that is known for it. */
  private static final class Entry {
    final Change plain;
    volatile @Nullable OwnerNote end;

    /** The nodes that may know a better reason. */
    volatile List<NodeId> witnesses = List.of();

    Entry(String kind, String subject, String verb, String detail) {
      plain = new Change(System.currentTimeMillis(), kind, subject, verb, detail);
    }

    Change explained() {
      OwnerNote note = end;
      return note == null ? plain : plain.because(note);
    }
  }

  RegistryChanges(LeaseDirectory leases, Predicate<ProcessName> isWorker, ClusterHistory history) {
    this.leases = leases;
    this.isWorker = isWorker;
    this.history = history;
    states = Suppliers.memoizeWithExpiration(() -> history.states(ASK_TIMEOUT), STATES_AGE);
  }

  /** May wait for other nodes, because only an owner's node knows why it has exited. */
  List<Change> newestFirst() {
    List<Entry> entries;
    synchronized (this) {
      entries = List.copyOf(latest).reversed();
    }
    List<Entry> open = entries.stream().filter(it -> !it.witnesses.isEmpty()).toList();
    if (!open.isEmpty()) {
      explain(open);
    }
    return Stream.concat(
            entries.stream().map(Entry::explained),
            states.get().stream().map(RegistryChanges::ofState))
        .sorted(Comparator.comparingLong(Change::atMs).reversed())
        .limit(CHANGES_MAX)
        .toList();
  }

  private static Change ofState(OwnerNote note) {
    String verb = note.cause() == OwnerEnd.KEPT ? "kept" : "merged";
    return new Change(note.atMs(), "name", note.name(), verb, "").because(note);
  }

  private void explain(List<Entry> open) {
    ClusterHistory.Replies replies =
        history.ask(
            open.stream().map(it -> Objects.requireNonNull(it.end).name()).distinct().toList(),
            node -> open.stream().anyMatch(it -> it.witnesses.contains(node)),
            ASK_TIMEOUT);
    var notes =
        replies.recalled().stream()
            .flatMap(it -> it.notes().stream())
            .collect(Collectors.groupingBy(OwnerNote::key));
    for (Entry entry : open) {
      OwnerNote known = Objects.requireNonNull(entry.end);
      // An owner that was unreachable may have returned, and have ended later for another reason.
      entry.end =
          notes.getOrDefault(known.key(), List.of()).stream()
              .filter(
                  it -> known.cause() != OwnerEnd.UNREACHABLE || it.cause() == OwnerEnd.QUORUM_LOST)
              .filter(it -> it.cause() != OwnerEnd.UNREACHABLE || it.atMs() >= known.atMs())
              .reduce(known, OwnerNote::orBetter);
      if (System.currentTimeMillis() - entry.plain.atMs > SETTLE_MILLIS) {
        entry.witnesses =
            entry.witnesses.stream()
                .filter(it -> replies.silent().contains(it.name().value()))
                .toList();
      }
    }
  }

  @Override
  public void onUpdate(ProcessName name) {
    add("name", name.value(), "updated", "");
  }

  @Override
  public void on(NameEvent event) {
    if (event instanceof NameEvent.Registered(ProcessName name, Pid owner) && isListed(name)) {
      add(entry(name, Claim.isLock(name) ? "locked" : "registered", by(owner)));
    }
  }

  void ownerEnded(OwnerNote end, Optional<Pid> next) {
    var name = new ProcessName(end.name());
    if (isListed(name)) {
      Entry entry =
          entry(name, next.isEmpty() ? "released" : "taken over", next.map(this::by).orElse(""));
      NodeId node = end.grant().pid().node();
      entry.end = end;
      entry.witnesses = List.of(node, next.map(Pid::node).orElse(node));
      add(entry);
    }
  }

  private boolean isListed(ProcessName name) {
    return Claim.isLock(name) || !isWorker.test(name);
  }

  private static Entry entry(ProcessName name, String verb, String detail) {
    return Claim.isLock(name)
        ? new Entry("lock", ListedLock.nameOf(name), verb, detail)
        : new Entry("name", name.value(), verb, detail);
  }

  private String by(Pid owner) {
    Optional<LeaseSummary> lease = leases.find(owner);
    return lease.isPresent() ? "by " + lease.get().holder().describe() : "on " + owner.nodeName();
  }

  @Override
  public void added(LeaseSummary lease) {
    // A node receives older leases when it joins.
    if (lease.origin().openedMillis() >= startMillis) {
      String node = lease.origin().node();
      add("lease", lease.label(), "opened", node.isEmpty() ? "outside the cluster" : "on " + node);
    }
  }

  @Override
  public void moved(LeaseSummary lease) {
    add(
        "lease",
        lease.label(),
        "changed its host",
        "to " + lease.host().name() + ", with the same holder");
  }

  @Override
  public void ended(LeaseSummary lease, End end) {
    switch (end.cause()) {
      case CLOSED -> add("lease", lease.label(), "closed", "");
      case EXPIRED -> add("lease", lease.label(), "expired", "");
      case OPERATOR -> add("lease", lease.label(), "ended", "by an operator");
      case LOST -> add("lease", lease.label(), "ended", "because " + end.reason());
    }
  }

  private void add(String kind, String subject, String verb, String detail) {
    add(new Entry(kind, subject, verb, detail));
  }

  private synchronized void add(Entry entry) {
    latest.add(entry);
  }
}
