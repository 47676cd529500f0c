package io.roster.node.fleet.internal.memory;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.memory.MemoryPartitions.Request;
import io.roster.node.fleet.internal.store.Change;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.node.fleet.internal.store.NodeTable;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.Row;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.StateChange;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.node.fleet.internal.wire.ShardWire;
import io.roster.proto.memory.wire.MemoryCommand;
import io.roster.proto.memory.wire.MemoryCommand.Kind;
import io.roster.proto.memory.wire.MemoryDeclaration;
import io.roster.proto.memory.wire.MemoryFact;
import io.roster.proto.memory.wire.MemoryListed;
import io.roster.proto.memory.wire.MemoryOutcome;
import io.roster.proto.memory.wire.MemoryOutcome.Result;
import io.roster.proto.memory.wire.MemoryValue;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The store in the nodes' memory, as one node uses it. Thread-safe. A shard's header and rows are
 * in one partition, so one command checks the term and writes.
 */
public final class MemoryStore implements WorkerStore {

  /** A smaller state is sent whole. */
  private static final int RANGES_BYTES_MIN = 512;

  private static final Comparator<MemoryListed> LIST_ORDER =
      Comparator.comparingLong(MemoryListed::getDueMillis)
          .thenComparing(MemoryListed::getName, Keys.ORDER);

  public final Census census;

  private final MemoryPartitions partitions;
  private final Supplier<Collection<Ownership>> known;

  private volatile Consumer<Runnable> confirming = Runnable::run;

  /** {@code known} returns this node's cached headers. They replace those of a lost partition. */
  public MemoryStore(MemoryPartitions partitions, Supplier<Collection<Ownership>> known) {
    this.partitions = partitions;
    this.known = known;
    census = new Census(partitions, () -> known.get().stream().anyMatch(it -> it.term() != 0));
  }

  /** {@code gate} gets the confirmation of each written state, and may run it later. */
  void confirmThrough(Consumer<Runnable> gate) {
    confirming = gate;
  }

  public MemoryPartitions partitions() {
    return partitions;
  }

  /** See {@link MemoryPartitions#side}. It has no nodes before the first survey. */
  public NodeTable.Side side() {
    return onceFound(partitions.side());
  }

  /** Leaves out all nodes before the first survey. */
  public NodeTable.Side onceFound(NodeTable.Side now) {
    return census.report().isPresent() ? now : new NodeTable.Side(now.version(), Set.of());
  }

  @Override
  public int shardsPerType() {
    return Keys.SHARDS;
  }

  // Headers

  @Override
  public List<Ownership> headers() throws StoreException {
    return headersOf(Census.toAll(command(Kind.HEADERS)), _ -> true);
  }

  @Override
  public List<Ownership> headers(List<ShardId> shards) throws StoreException {
    var headers = shards.stream().distinct().map(Ownership::unopened);
    return headersOf(headers.map(ownership -> on(ownership, command(Kind.HEADER))).toList());
  }

  @Override
  public List<Ownership> declare(List<Declaration> workers) throws StoreException {
    Set<ShardId> taken = known.get().stream().map(Ownership::shard).collect(Collectors.toSet());
    var requests = new ArrayList<Request>();
    for (Declaration worker : workers) {
      var command = command(Kind.DECLARE).addFacts(declaration(worker.ownership(), worker.args()));
      requests.add(
          on(worker.ownership(), command.setAgain(taken.contains(worker.ownership().shard()))));
    }
    return headersOf(requests);
  }

  private static MemoryFact declaration(Ownership ownership, ByteString args) {
    var worker = MemoryDeclaration.newBuilder().setName(ownership.shard().name()).setArgs(args);
    return Facts.of(worker.setType(ownership.type()).setGeneration(ownership.generation()).build());
  }

  @Override
  public void remove(List<Ownership> workers) throws StoreException {
    var _ = census.call(Lists.transform(workers, worker -> on(worker, command(Kind.REMOVE))));
  }

  @Override
  public List<Ownership> open(List<Opening> openings) throws StoreException {
    return headersOf(
        openings.stream()
            .map(it -> on(it.next(), command(Kind.OPEN).setNumber(it.over())))
            .toList());
  }

  @Override
  public void release(List<Ownership> ownerships) throws StoreException {
    var _ =
        census.call(Lists.transform(ownerships, ownership -> on(ownership, command(Kind.RELEASE))));
  }

  private List<Ownership> headersOf(List<Request> requests) throws StoreException {
    Set<ShardId> asked =
        requests.stream()
            .map(it -> Keys.shard(it.command().getHeader()))
            .collect(Collectors.toSet());
    return headersOf(requests, asked::contains);
  }

  /** A header that a lost partition lacks stays as this node knows it. */
  private List<Ownership> headersOf(List<Request> requests, Predicate<ShardId> isAsked)
      throws StoreException {
    List<MemoryOutcome> outcomes = census.call(requests);
    var headers = new LinkedHashMap<ShardId, Ownership>();
    var stopped = new HashMap<ShardId, Long>();
    var lost = new BitSet();
    for (int i = 0; i < requests.size(); i++) {
      if (outcomes.get(i).getLost()) {
        lost.set(requests.get(i).partition());
      }
      for (MemoryFact fact : outcomes.get(i).getFactsList()) {
        if (fact.hasHeader()) {
          headers.put(Keys.shard(fact.getHeader()), Facts.read(fact.getHeader()));
        } else {
          MemoryDeclaration stop = fact.getDeclaration();
          stopped.put(new ShardId(stop.getName(), ShardId.DECLARED), stop.getGeneration());
        }
      }
    }
    if (!lost.isEmpty()) {
      known.get().stream()
          .filter(it -> isAsked.test(it.shard()) && lost.get(Keys.partition(it.shard())))
          .filter(it -> it.generation() > stopped.getOrDefault(it.shard(), -1L))
          .forEach(ownership -> headers.merge(ownership.shard(), ownership, MemoryStore::later));
    }
    return List.copyOf(headers.values());
  }

  private static Ownership later(Ownership stored, Ownership known) {
    return known.generation() == stored.generation() && known.term() > stored.term()
        ? known
        : stored;
  }

  // Rows

  @Override
  public List<Row> load(List<Load> loads) throws StoreException {
    return callInEra(Lists.transform(loads, this::request)).stream().map(Facts::readRow).toList();
  }

  /** Does not block. Calls one of the two on any thread, and only {@code failed} at once. */
  public void load(Load load, Consumer<Row> done, Consumer<StoreException> failed) {
    var command = commandFor(load.ownership().type(), Kind.LOAD);
    Request request = request(load, command.setAgain(command.getValue().getEra() != 0));
    submit(request, outcome -> done.accept(Facts.readRow(outcome)), failed);
  }

  @Override
  public List<Long> sizes(List<Load> loads) throws StoreException {
    return census
        .call(Lists.transform(loads, it -> request(it, command(Kind.LOAD).setNumber(1))))
        .stream()
        // A node that ignores the number returns the row.
        .map(it -> it.getSurvey().getBytes() + it.getSerializedSize())
        .toList();
  }

  private Request request(Load load) {
    return request(load, commandFor(load.ownership().type(), Kind.LOAD));
  }

  private static Request request(Load load, MemoryCommand.Builder command) {
    ShardId shard = load.ownership().shard();
    command.getValueBuilder().setKey(Keys.of(shard, load.name()));
    return new Request(Keys.partition(shard), command.build());
  }

  @Override
  public List<Change.Result> commit(List<Change> changes) throws StoreException {
    var outcomes = callInEra(Lists.transform(changes, change -> request(change, false)));
    var results = new ArrayList<Change.Result>();
    for (MemoryOutcome outcome : outcomes) {
      Change change = changes.get(results.size());
      boolean isBehind = outcome.getResult() == Result.BEHIND;
      results.add(resultOf(isBehind ? call(request(change, true)) : outcome));
    }
    return results;
  }

  /** Does not block. Calls one of the two on any thread, and only {@code failed} at once. */
  public void commit(Change change, Consumer<Change.Result> then, Consumer<StoreException> failed) {
    Consumer<Change.Result> done =
        change.kind() == Change.Kind.PUT && !change.state().equals(Row.NO_STATE)
            ? result -> confirming.accept(() -> then.accept(result))
            : then;
    submit(
        request(change, false),
        outcome -> {
          if (outcome.getResult() == Result.BEHIND) {
            submit(request(change, true), again -> done.accept(resultOf(again)), failed);
          } else {
            done.accept(resultOf(outcome));
          }
        },
        failed);
  }

  /** If it {@code restores}, it includes what the partition has lost. */
  private Request request(Change change, boolean restores) {
    Ownership ownership = change.ownership();
    String key = Keys.of(ownership.shard(), change.name());
    var command =
        command(
            switch (change.kind()) {
              case CONFIRM -> Kind.CONFIRM;
              case PUT -> Kind.PUT;
              case DELETE -> Kind.DELETE;
              case ERASE -> Kind.ERASE;
            });
    var value = MemoryValue.newBuilder().setKey(key).setEpoch(ownership.term());
    value.setVersion(change.base()).setEra(census.eras.numberFor(ownership.type()));
    if (restores) {
      var base = value.clone();
      change.before().ifPresent(base::setState);
      command.setHeader(ShardWire.write(ownership)).addFacts(Facts.put(base));
    }
    if (change.kind() == Change.Kind.PUT) {
      ByteString before = change.before().orElse(ByteString.EMPTY);
      if (before.size() < RANGES_BYTES_MIN) {
        value.setState(change.state());
      } else {
        Facts.setRanges(
            value,
            change
                .patch()
                .filter(_ -> !change.isWhole())
                .orElseGet(() -> StateChange.between(before, change.state())));
      }
    }
    ownership.owner().ifPresent(owner -> command.setText(owner.name().value()));
    command.setValue(value).setAgain(change.isRepeat()).addAllMerged(change.merged());
    return new Request(Keys.partition(ownership.shard()), command.build());
  }

  private static Change.Result resultOf(MemoryOutcome outcome) {
    return switch (outcome.getResult()) {
      case DONE -> Change.Result.COMMITTED;
      case FENCED -> Change.Result.FENCED;
      default -> Change.Result.CONFLICT;
    };
  }

  @Override
  public List<Imported.Result> insert(List<Imported> workers) throws StoreException {
    boolean isFull = census.isFull();
    var requests = new ArrayList<Request>();
    long nowMicros = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    for (Imported worker : workers) {
      ShardId shard = worker.shard(Keys.SHARDS);
      var command = commandFor(worker.type(), Kind.INSERT).setAgain(isFull);
      var value = command.getValueBuilder().setKey(Keys.of(shard, worker.name()));
      worker.state().ifPresent(value::setState);
      worker
          .args()
          .ifPresent(args -> command.addFacts(declaration(worker.newHeader(nowMicros), args)));
      worker.kept().forEach(state -> command.addFacts(Facts.put(Facts.write(state))));
      requests.add(new Request(Keys.partition(shard), command.build()));
    }
    List<MemoryOutcome> outcomes = callInEra(requests);
    var confirmed = new CompletableFuture<Boolean>();
    confirming.accept(() -> confirmed.complete(true));
    confirmed.join();
    return outcomes.stream()
        .map(
            outcome ->
                switch (outcome.getResult()) {
                  case DONE -> Imported.Result.CREATED;
                  case SAME -> Imported.Result.SAME;
                  case CONFLICT -> Imported.Result.REFUSED;
                  default -> Imported.Result.DIFFERENT;
                })
        .toList();
  }

  @Override
  public List<Listed> scan(String type, String after, int limit) throws StoreException {
    var command = command(Kind.SCAN).setText(type);
    command.getAfterBuilder().setName(after);
    return list(command, limit).stream()
        .map(it -> new Listed(new ProcessName(it.getName()), it.getGeneration(), it.getDeleted()))
        .toList();
  }

  @Override
  public List<Due> due(Set<String> types, Due after, long untilMillis, int limit)
      throws StoreException {
    var command = command(Kind.DUE).addAllTypes(types).setUntilMillis(untilMillis);
    command.getAfterBuilder().setDueMillis(after.millis()).setName(after.name());
    return list(command, limit).stream()
        .map(it -> new Due(it.getDueMillis(), it.getName()))
        .toList();
  }

  @Override
  public List<ProcessName> labelled(String label, String after, int limit) throws StoreException {
    var command = command(Kind.LABELLED).setText(label);
    command.getAfterBuilder().setName(after);
    return list(command, limit).stream().map(it -> new ProcessName(it.getName())).toList();
  }

  /**
   * Asks each partition for three times its share of a page, and for more only if that is needed. A
   * lost partition lists only what was written since the loss.
   */
  private List<MemoryListed> list(MemoryCommand.Builder command, int limit) throws StoreException {
    for (long share = Math.min(limit, 6 + 3L * limit / MemoryPartitions.COUNT); ; share *= 4) {
      var outcomes = census.call(Census.toAll(command.setNumber(share)));
      List<MemoryListed> page = merge(outcomes, command.getUntilMillis(), limit);
      long asked = share;
      boolean hasEnded =
          page.size() == limit
              || page.stream().anyMatch(it -> it.getDueMillis() > command.getUntilMillis());
      boolean isComplete =
          outcomes.stream()
              .filter(it -> it.getListedCount() == asked && asked < limit)
              .map(it -> it.getListedList().getLast())
              .allMatch(last -> hasEnded && LIST_ORDER.compare(last, page.getLast()) >= 0);
      if (isComplete) {
        return page;
      }
    }
  }

  private static List<MemoryListed> merge(
      List<MemoryOutcome> outcomes, long untilMillis, int limit) {
    List<MemoryListed> sorted =
        outcomes.stream().flatMap(it -> it.getListedList().stream()).sorted(LIST_ORDER).toList();
    long due = sorted.stream().takeWhile(it -> it.getDueMillis() <= untilMillis).count();
    return sorted.stream().limit(Math.min(limit, due + 1)).toList();
  }

  private static Stream<MemoryValue> valuesOf(List<MemoryOutcome> outcomes) {
    return outcomes.stream().flatMap(it -> it.getFactsList().stream()).map(MemoryFact::getPut);
  }

  @Override
  public boolean exists(String type, ProcessName name) throws StoreException {
    return call(name, "", command(Kind.EXISTS).setText(type)).getResult() == Result.DONE;
  }

  @Override
  public Map<String, Long> counts() throws StoreException {
    return Census.idsOf(census.call(Census.toAll(command(Kind.SURVEY))));
  }

  // Kept states

  @Override
  public void keep(Kept state) throws StoreException {
    var _ = call(state.name(), state.id(), command(Kind.KEEP).setValue(Facts.write(state)));
  }

  @Override
  public List<Kept.Summary> kept(int limit) throws StoreException {
    return valuesOf(census.call(Census.toAll(command(Kind.LIST_KEPT).setNumber(limit))))
        .sorted(Comparator.comparingLong(it -> it.getKept().getSinceMillis()))
        .limit(limit)
        .map(
            value -> {
              Kept it = Facts.readKept(value);
              int bytes = value.getKept().getBytes();
              return new Kept.Summary(
                  it.type(), it.name(), it.id(), it.node(), it.sinceMillis(), bytes);
            })
        .toList();
  }

  @Override
  public Optional<Kept> findKept(ProcessName name, String id) throws StoreException {
    return valuesOf(List.of(call(name, id, command(Kind.FIND_KEPT))))
        .findAny()
        .map(Facts::readKept);
  }

  @Override
  public boolean discard(ProcessName name, String id) throws StoreException {
    return call(name, id, command(Kind.DISCARD)).getResult() == Result.DONE;
  }

  // Commands

  private MemoryCommand.Builder command(Kind kind) {
    return census.command(kind);
  }

  private static Request on(Ownership ownership, MemoryCommand.Builder command) {
    command.setHeader(ShardWire.write(ownership));
    return new Request(Keys.partition(ownership.shard()), command.build());
  }

  private MemoryOutcome call(ProcessName name, String keptId, MemoryCommand.Builder command)
      throws StoreException {
    command.getValueBuilder().setKey(name.value()).getKeptBuilder().setId(keptId);
    return call(new Request(Keys.partition(name), command.build()));
  }

  private MemoryOutcome call(Request request) throws StoreException {
    return callInEra(List.of(request)).getFirst();
  }

  /** A command about the state of one worker. */
  private MemoryCommand.Builder commandFor(String type, Kind kind) {
    var command = command(kind);
    command.getValueBuilder().setEra(census.eras.numberFor(type));
    return command;
  }

  private List<MemoryOutcome> callInEra(List<Request> requests) throws StoreException {
    if (!requests.stream().map(Request::command).allMatch(census.eras::maySend)) {
      throw failureOf(Eras.withheld(Result.UNAVAILABLE));
    }
    List<MemoryOutcome> outcomes = census.call(requests);
    for (int i = 0; i < requests.size(); i++) {
      MemoryOutcome outcome = census.eras.check(requests.get(i).command(), outcomes.get(i));
      if (Census.hasFailed(outcome)) {
        throw failureOf(outcome);
      }
    }
    return outcomes;
  }

  private static StoreException failureOf(MemoryOutcome outcome) {
    return new StoreException(outcome.getDetail(), outcome.getResult() == Result.UNKNOWN, null);
  }

  private void submit(
      Request request, Consumer<MemoryOutcome> done, Consumer<StoreException> failed) {
    if (!census.eras.maySend(request.command())) {
      failed.accept(failureOf(Eras.withheld(Result.UNAVAILABLE)));
      return;
    }
    partitions.submit(
        request,
        answer -> {
          MemoryOutcome outcome = census.eras.check(request.command(), answer);
          if (Census.hasFailed(outcome)) {
            failed.accept(failureOf(outcome));
          } else {
            done.accept(outcome);
          }
        });
  }
}
