package io.roster.net.client;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Iterables;
import com.google.common.util.concurrent.Uninterruptibles;
import io.roster.core.identity.Pid;
import io.roster.core.internal.holder.HolderJournal;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.time.Ticker;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The registry over a client's connection, or over a node's session with itself. Thread-safe. */
final class SessionRegistry implements ClusterRegistry {
  private final RegistryCalls calls;
  private final Ticker ticker;
  private final String program;
  private final ExitClosers atExit = new ExitClosers();

  /** {@code program} is the label of the client, or the name of the node. */
  SessionRegistry(RegistryCalls calls, Ticker ticker, String program) {
    this.calls = calls;
    this.ticker = ticker;
    this.program = program;
  }

  @Override
  public List<NameEntry> names(String prefix) {
    try (var reader = new NameReader(calls, prefix, RegistryRequest.AfterSnapshot.END)) {
      return reader.snapshot();
    }
  }

  CallResult<Optional<NameEntry>> lookupConsistent(String name, Duration timeout) {
    EarlyChecks.name(name);
    var request = new RegistryRequest.FindCurrent(name);
    var spent = Stopwatch.createStarted();
    RegistryReply reply = RegistryCalls.await(calls.send(request, timeout));
    while (RegistryCalls.isTemporary(reply)
        && timeout.minus(spent.elapsed()).compareTo(RegistryCalls.RETRY.multipliedBy(2)) >= 0) {
      Uninterruptibles.sleepUninterruptibly(RegistryCalls.RETRY);
      reply = RegistryCalls.await(calls.send(request, timeout.minus(spent.elapsed())));
    }
    return switch (reply) {
      case RegistryReply.Found(var entry) ->
          new CallResult.Replied<>(
              entry.map(it -> new NameEntry(it.name(), it.owner(), it.metadata())));
      case Failed failed when failed.problem() == Problem.INVALID ->
          throw new IllegalStateException("cannot look up " + name + ": " + failed.detail());
      case Failed failed -> CallResult.failed(new CallFailure.NotSent(failed.detail()));
      default -> throw RegistryCalls.failure("look up " + name, reply);
    };
  }

  @Override
  public NameWatch watch(String prefix, NameWatch.Listener listener) {
    var watch = new NameWatch(calls, prefix, listener);
    watch.start();
    return watch;
  }

  @Override
  public List<Pid> members(String group) {
    var members = new ArrayList<Pid>();
    RegistryReply.Members part;
    do {
      var after = Optional.ofNullable(Iterables.getLast(members, null));
      var request = new RegistryRequest.Group(group, true, after);
      part =
          RegistryCalls.retry(
              RegistryReply.Members.class, "list the group " + group, () -> calls.call(request));
      members.addAll(part.pids());
    } while (part.hasMore());
    return Collections.unmodifiableList(members);
  }

  @Override
  public Lease lease(Duration timeToLive, String label) {
    var lease = new Lease(calls, ticker, timeToLive, label);
    calls.track(lease, lease::endWithRegistry);
    return lease;
  }

  @Override
  public Announcement announce(String name, Map<String, String> metadata, Duration timeToLive) {
    EarlyChecks.name(name);
    EarlyChecks.timeToLive(timeToLive, Duration.ofSeconds(1));
    var keeper = keeper("announcement", name, timeToLive);
    var announcement =
        new Announcement(keeper, atExit, name, EarlyChecks.metadata(metadata), timeToLive);
    atExit.add(keeper);
    keeper.start(announcement::keepRegistered);
    return announcement;
  }

  @Override
  public Election elect(
      String name, Map<String, String> metadata, Duration timeToLive, Election.Leader leader) {
    EarlyChecks.lock(name);
    EarlyChecks.timeToLive(timeToLive, Election.MARGIN.multipliedBy(2));
    var keeper = keeper("election", name, timeToLive);
    var election =
        new Election(keeper, calls.zombies, name, EarlyChecks.metadata(metadata), leader);
    HolderJournal.recordWrites();
    keeper.start(election::campaign);
    return election;
  }

  private LeaseKeeper keeper(String kind, String name, Duration timeToLive) {
    calls.checkOpen();
    String label = "%s of %s, pid %s".formatted(kind, program, ProcessHandle.current().pid());
    return new LeaseKeeper(
        calls, kind + " " + name, () -> new Lease(calls, ticker, timeToLive, label));
  }

  @Override
  public LiveNames follow(String prefix, Consumer<LiveNames> onChange) {
    if (!prefix.isEmpty()) {
      EarlyChecks.name(prefix);
    }
    calls.checkOpen();
    return new LiveNames(calls, prefix, onChange);
  }
}
