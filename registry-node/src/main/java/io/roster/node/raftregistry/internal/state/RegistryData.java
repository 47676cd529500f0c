package io.roster.node.raftregistry.internal.state;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.net.codec.internal.collection.PackedMetadata;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.log.internal.message.ByteRecords;
import io.roster.node.log.internal.message.SpilledBytes;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.internal.table.ClaimRow;
import io.roster.node.names.internal.table.ClaimRow.Packed;
import io.roster.node.names.internal.table.ClaimRow.Rest;
import io.roster.node.names.internal.table.NameSet;
import io.roster.node.names.internal.table.RowTable;
import io.roster.node.raftregistry.internal.format.RegistryChange;
import io.roster.node.raftregistry.internal.format.RegistryChange.LeaseEnded;
import io.roster.node.raftregistry.internal.format.RegistryChange.LeaseMoved;
import io.roster.node.raftregistry.internal.format.RegistryChange.LeaseOpened;
import io.roster.node.raftregistry.internal.format.RegistryChange.LeaseReleased;
import io.roster.node.raftregistry.internal.format.RegistryChange.NameFreed;
import io.roster.node.raftregistry.internal.format.RegistryChange.NameSetTo;
import io.roster.node.raftregistry.internal.format.RegistryChange.OwnerExited;
import io.roster.node.raftregistry.internal.format.RegistryChange.TenureEnded;
import io.roster.node.raftregistry.internal.format.RegistryChange.TenureSet;
import io.roster.node.raftregistry.internal.format.RegistryChange.VersionSet;
import io.roster.node.raftregistry.internal.format.RegistryFormat;
import io.roster.node.raftregistry.internal.format.SnapshotItem;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tenures, leases and names that a series of changes describes. Every node has one for its
 * lookups, and a voter has another for its decisions. One thread uses it.
 *
 * <p>The names are only in the rows of a {@link RowTable}. An epoch is unique in the log, so it is
 * also the number of its registration.
 */
public final class RegistryData {

  /**
   * The two tables of a voter share longer metadata. Each row has its own copy of short metadata.
   */
  private static final int COPIED_CHARS_MAX = 64;

  private final RowTable table;
  private final Observer observer;
  private final SortedMap<NodeId, NodeTenure> tenures = new TreeMap<>();
  private final Map<LeaseKey, LiveLease> leases = new LinkedHashMap<>();
  private final Map<Pid, LiveLease> byPid = new HashMap<>();
  private int version = RegistryFormat.FIRST_VERSION;

  /** {@code owners} has the names of each process, and keeps its last value after the tenure. */
  public record NodeTenure(NodeId node, long number, boolean isLeaving, Map<Pid, NameSet> owners) {}

  /** {@code pid} stands for the lease while its node has this {@code tenure}. */
  public record LiveLease(
      LeaseKey key, long ttlNanos, LeaseOrigin origin, Pid pid, long tenure, NameSet names) {}

  /** Is called in the middle of a change, so it must not apply another. */
  public interface Observer {
    default void nameChanged(ProcessName name, @Nullable Packed before, @Nullable Packed now) {}

    /** Whether to leave out the grant for a process, because a later change will undo it. */
    default boolean isUndone(ProcessName name, Pid owner) {
      return false;
    }

    /** The tenure is new, or its node is leaving. Its names follow. */
    default void tenureSet(NodeId node) {}

    /** The lease is new or has another pid. Its names follow. */
    default void leaseSet(LiveLease lease) {}

    default void leaseReleased(LeaseKey key, ProcessName name) {}

    default void leaseEnded(LeaseEnded end) {}
  }

  /** Data that no lookup reads. */
  public RegistryData() {
    this(RowTable.unsorted(), new Observer() {});
  }

  /** Nothing else may write to {@code table}. */
  public RegistryData(RowTable table, Observer observer) {
    this.table = table;
    this.observer = observer;
  }

  /** The log's version, for {@link ClusterFeature#isIn}. */
  public int version() {
    return version;
  }

  /** Also finds a name that lookups hide. */
  public @Nullable Packed row(ProcessName name) {
    return (Packed) table.row(name.value());
  }

  public Optional<NodeTenure> tenure(NodeId node) {
    return Optional.ofNullable(tenures.get(node));
  }

  /** In the order of their nodes. */
  public List<NodeTenure> tenures() {
    return List.copyOf(tenures.values());
  }

  public Optional<LiveLease> lease(LeaseKey key) {
    return Optional.ofNullable(leases.get(key));
  }

  public Stream<LiveLease> leases() {
    return leases.values().stream();
  }

  Optional<LiveLease> leaseOf(Packed row) {
    return row.token() == 0 ? Optional.empty() : Optional.ofNullable(byPid.get(row.owner()));
  }

  /** Empty if the process has none. Those of a lease do not count. */
  public Optional<NameSet> namesOf(Pid process) {
    return tenure(process.node()).map(it -> it.owners.get(process));
  }

  /** Whether the lease's home has lost its tenure, or is leaving. */
  public boolean needsHome(LiveLease lease) {
    return tenure(lease.pid.node())
        .filter(it -> it.number == lease.tenure && !it.isLeaving)
        .isEmpty();
  }

  public void apply(RegistryChange change) {
    switch (change) {
      case VersionSet(int next) -> {
        checkState(
            next <= ClusterFeature.NEWEST,
            "expected a log of version %s or lower, got: %s. The upgrade is finished: keep the files, and start the newer Roster again",
            ClusterFeature.NEWEST,
            next);
        version = next;
      }
      case TenureSet(NodeId node, long number, boolean isLeaving) -> {
        Map<Pid, NameSet> owners = tenure(node).map(NodeTenure::owners).orElseGet(HashMap::new);
        tenures.put(node, new NodeTenure(node, number, isLeaving, owners));
        observer.tenureSet(node);
      }
      case TenureEnded(NodeId node) ->
          requireNonNull(tenures.remove(node)).owners.values().forEach(this::freeAll);
      case NameSetTo it when it.token() == 0 && observer.isUndone(it.name(), it.owner()) ->
          set(it.name(), null);
      case NameSetTo it -> put(it);
      case NameFreed(ProcessName name) -> set(name, null);
      case OwnerExited(Pid pid) ->
          tenure(pid.node()).map(it -> it.owners.remove(pid)).ifPresent(this::freeAll);
      case LeaseOpened it ->
          put(
              new LiveLease(
                  it.key(),
                  it.ttlNanos(),
                  it.origin(),
                  shared(it.pid()),
                  it.tenure(),
                  new NameSet()));
      case LeaseMoved it -> move(lease(it.key()).orElseThrow(), it);
      case LeaseReleased(LeaseKey key, ProcessName name) -> {
        if (lease(key).orElseThrow().names.contains(name)) {
          set(name, null);
        }
        observer.leaseReleased(key, name);
      }
      case LeaseEnded end -> {
        LiveLease lease = leases.remove(end.key());
        if (lease != null) {
          byPid.remove(lease.pid);
          freeAll(lease.names);
        }
        observer.leaseEnded(end);
      }
    }
  }

  private void put(LiveLease lease) {
    leases.put(lease.key, lease);
    byPid.put(lease.pid, lease);
    observer.leaseSet(lease);
  }

  private void move(LiveLease lease, LeaseMoved to) {
    byPid.remove(lease.pid);
    put(
        new LiveLease(
            lease.key, lease.ttlNanos, lease.origin, shared(to.pid()), to.tenure(), lease.names));
    long epoch = to.firstEpoch();
    for (ProcessName name : lease.names.stream().toList()) {
      Packed row = requireNonNull(row(name));
      put(
          new NameSetTo(
              name,
              to.pid(),
              epoch++,
              row.since(),
              row.token(),
              Optional.empty(),
              row.rest().metadata()));
    }
  }

  /** Each decoded pid has its own copy of its node's id. */
  private Pid shared(Pid pid) {
    return tenure(pid.node()).map(it -> new Pid(it.node, pid.serial())).orElse(pid);
  }

  private void put(NameSetTo it) {
    Pid owner = shared(it.owner());
    Map<String, String> metadata = Claim.checkedMetadata(it.name(), it.metadata());
    if (metadata instanceof PackedMetadata packed && packed.texts().length() > COPIED_CHARS_MAX) {
      metadata = packed.interned();
    }
    var rest = new Rest(owner.node(), it.replaces(), metadata);
    set(
        it.name(),
        new Packed(
            it.name().value(),
            rest,
            owner.serial(),
            it.epoch(),
            it.since(),
            it.number() == 0 ? it.epoch() : it.number(),
            it.token()));
  }

  /** The owner is already gone, so no index changes. */
  private void freeAll(NameSet names) {
    names.stream().forEach(name -> replace(name, row(name), null));
  }

  private void set(ProcessName name, @Nullable Packed row) {
    Packed before = row(name);
    if (before != null) {
      indexOf(before).ifPresent(names -> names.remove(name));
      tenure(before.rest().node())
          .ifPresent(
              it ->
                  it.owners.computeIfPresent(
                      before.owner(), (_, names) -> names.size() == 0 ? null : names));
    }
    if (row != null) {
      indexOf(row).orElseGet(() -> addOwner(row.owner())).add(name);
    }
    replace(name, before, row);
  }

  private void replace(ProcessName name, @Nullable Packed before, @Nullable Packed row) {
    if (!Objects.equals(before, row)) {
      table.set(name.value(), before, row);
      observer.nameChanged(name, before, row);
    }
  }

  private NameSet addOwner(Pid process) {
    return tenure(process.node()).orElseThrow().owners.computeIfAbsent(process, _ -> new NameSet());
  }

  private Optional<NameSet> indexOf(Packed row) {
    return row.token() == 0 ? namesOf(row.owner()) : leaseOf(row).map(LiveLease::names);
  }

  /** The changes that build this data from nothing. Read them before the next change. */
  public Iterator<RegistryChange> facts() {
    List<VersionSet> raised =
        version == RegistryFormat.FIRST_VERSION ? List.of() : List.of(new VersionSet(version));
    return Iterators.concat(
        raised.iterator(),
        tenures.values().stream()
            .map(it -> new TenureSet(it.node, it.number, it.isLeaving))
            .toList()
            .iterator(),
        leases.values().stream()
            .map(it -> new LeaseOpened(it.key, it.ttlNanos, it.origin, it.pid, it.tenure))
            .toList()
            .iterator(),
        Iterators.transform(
            table.frozenRows(), it -> factOf((Packed) it, ((Packed) it).rest().metadata())));
  }

  /** The {@link #facts} as the chunks of a snapshot, which take little heap. */
  public List<ByteString> encoded() {
    var chunks = RegistryFormat.chunksOf(Iterators.transform(facts(), SnapshotItem.Fact::new));
    return chunks.hasNext()
        ? ByteRecords.split(SpilledBytes.join(Iterators.transform(chunks, ByteRecords::withLength)))
        : List.of();
  }

  static NameSetTo factOf(Packed row, Map<String, String> metadata) {
    return new NameSetTo(
        new ProcessName(row.name()),
        row.owner(),
        row.epoch(),
        row.since(),
        row.token(),
        row.rest().replaces(),
        metadata,
        row.number() == row.epoch() ? 0 : row.number());
  }

  /** Changes the rows in place, so that lookups never miss a name that stays. */
  public void restore(List<ByteString> snapshot) {
    var gone = new LinkedHashMap<LeaseKey, LeaseEnded>();
    leases.keySet().forEach(key -> gone.put(key, LeaseClocks.forgottenEnd(key)));
    version = RegistryFormat.FIRST_VERSION;
    tenures.clear();
    leases.clear();
    byPid.clear();
    RegistryFormat.itemsOf(snapshot)
        .forEachOrdered(
            item -> {
              switch (item) {
                case SnapshotItem.Fact(LeaseEnded end) -> gone.replace(end.key(), end);
                case SnapshotItem.Fact(RegistryChange change) -> apply(change);
                default -> {}
              }
            });
    for (ClaimRow row : table.rows()) {
      var name = new ProcessName(row.name());
      if (indexOf((Packed) row).filter(it -> it.contains(name)).isEmpty()) {
        set(name, null);
      }
    }
    gone.values().stream()
        .filter(it -> !leases.containsKey(it.key()))
        .forEach(observer::leaseEnded);
  }
}
