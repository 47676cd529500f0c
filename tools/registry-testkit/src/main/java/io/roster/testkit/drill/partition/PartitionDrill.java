package io.roster.testkit.drill.partition;

import io.roster.testkit.drill.Poll;
import io.roster.testkit.network.NetnsNetwork;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Registers names, cuts the network, lets each side work, heals the network, waits until the
 * replicas agree and checks the result.
 *
 * <p>During the cut, each side claims the same new names as the others, takes over names of
 * unreachable owners and releases some.
 */
public final class PartitionDrill {

  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration DETECTION_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration AGREEMENT_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration NOTIFICATION_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration QUIET = Duration.ofSeconds(2);
  private static final Duration POLL = Duration.ofMillis(20);

  private final PartitionOptions options;
  private final PartitionWorkload workload;
  private final DrillCluster cluster;
  private final History history;
  private final Consumer<String> progress;

  public PartitionDrill(
      PartitionOptions options, DrillCluster cluster, History history, Consumer<String> progress) {
    this.options = options;
    this.workload = PartitionWorkload.of(options.split(), options.names());
    this.cluster = cluster;
    this.history = history;
    this.progress = progress;
  }

  public PartitionVerdict run(@Nullable DrillTraffic traffic) throws InterruptedException {
    progress.accept("waiting for %d nodes to see each other".formatted(options.split().nodes()));
    cluster.awaitWhole(START_TIMEOUT);
    registerBefore();
    if (traffic != null) {
      traffic.start();
    }
    long cutNanos = cut();
    if (traffic != null) {
      traffic.beginPhase();
    }
    workDuringCut();
    if (traffic != null && options.hold().compareTo(PartitionChecker.DETECTION_EXPECTED) >= 0) {
      traffic.awaitResumed();
    }
    sleepUntil(cutNanos + options.hold().toNanos());
    flap();
    heal();
    var end = new FinalState(cluster.replicas(), cluster.alive());
    var entries = history.entries();
    var result = traffic == null ? DrillTraffic.Result.NONE : traffic.finish();
    var verdict =
        PartitionChecker.check(options.split(), entries, end, options.conflictsMin(), result);
    verdict.complaints().forEach(complaint -> progress.accept("complaint: " + complaint));
    return verdict;
  }

  private void registerBefore() throws InterruptedException {
    progress.accept("registering %d names".formatted(workload.before().size()));
    claim(workload.before());
    if (!await(REPLY_TIMEOUT, this::agreed)) {
      progress.accept("not every replica has every name yet");
    }
  }

  private long cut() {
    progress.accept("cutting the network: " + options.split());
    long nanos = history.nowNanos();
    history.add(new Event.Cut());
    cluster.split(options.split());
    return nanos;
  }

  private void workDuringCut() throws InterruptedException {
    /*
     * A short cut may never be detected, so wait for only half of it.
     */
    var notice =
        options.hold().compareTo(PartitionChecker.DETECTION_EXPECTED) < 0
            ? options.hold().dividedBy(2)
            : DETECTION_TIMEOUT;
    if (options.split().sides().size() > 1 && await(notice, this::detected)) {
      progress.accept("every node has detected the split");
    }
    progress.accept(
        "on every side: %d names of its own, %d contested, %d taken over; %d removed"
            .formatted(
                workload.fresh().size() / options.split().sides().size(),
                names(workload.contested()),
                names(workload.takeOvers()),
                workload.removals().size()));
    workload.removals().forEach(cluster::remove);
    workload.fresh().forEach(cluster::claim);
    claim(workload.contested());
    claim(workload.rivals());
    claim(workload.takeOvers());
    awaitReplies(workload.fresh());
    await(REPLY_TIMEOUT, () -> ids(Event.Removed.class).containsAll(ids(workload.removals())));
  }

  private void flap() throws InterruptedException {
    if (!options.flap().isPositive()) {
      return;
    }
    progress.accept("healing and cutting every %d ms".formatted(options.flap().toMillis()));
    long end = history.nowNanos() + options.hold().toNanos();
    do {
      cluster.heal();
      Thread.sleep(options.flap());
      cluster.split(options.split());
      Thread.sleep(options.flap());
    } while (history.nowNanos() < end);
  }

  private void heal() throws InterruptedException {
    progress.accept("healing the network");
    history.add(new Event.Healed());
    cluster.heal();
    awaitAgreement();
    await(NOTIFICATION_TIMEOUT, this::allLosersNotified);
  }

  /*
   * Records the start of the first agreement that lasts.
   */
  private void awaitAgreement() throws InterruptedException {
    long deadline = history.nowNanos() + AGREEMENT_TIMEOUT.toNanos();
    long sinceNanos = -1;
    while (history.nowNanos() < deadline) {
      long nowNanos = history.nowNanos();
      if (!agreed()) {
        sinceNanos = -1;
      } else if (sinceNanos < 0) {
        sinceNanos = nowNanos;
        progress.accept("all replicas agree");
      } else if (nowNanos - sinceNanos >= QUIET.toNanos()) {
        history.addAt(sinceNanos, new Event.Agreed());
        return;
      }
      Thread.sleep(POLL);
    }
    progress.accept("the replicas do not agree");
  }

  private boolean agreed() throws InterruptedException {
    return PartitionChecker.agree(history.entries(), cluster.replicas());
  }

  private boolean detected() {
    var seen = new HashSet<>();
    history.entries().forEach(entry -> seen.add(entry.event()));
    return NetnsNetwork.directions(options.split().sides()).stream()
        .allMatch(way -> seen.contains(new Event.SawDown(way.from(), way.to())));
  }

  private boolean allLosersNotified() {
    var claims = new Claims(history.entries());
    return claims.active().values().stream()
        .allMatch(
            list ->
                list.stream().filter(claim -> claims.lossCount(claim) > 0).count()
                    >= list.size() - 1);
  }

  private void claim(List<ObservedClaim> claims) throws InterruptedException {
    claims.forEach(cluster::claim);
    awaitReplies(claims);
  }

  private void awaitReplies(List<ObservedClaim> claims) throws InterruptedException {
    var wanted = ids(claims);
    if (!await(REPLY_TIMEOUT, () -> answered().containsAll(wanted))) {
      var answered = answered();
      claims.stream()
          .filter(claim -> !answered.contains(claim.id()))
          .forEach(claim -> history.add(new Event.Undecided(claim, "timed out")));
    }
  }

  private Set<Integer> answered() {
    var answered = ids(Event.Granted.class);
    answered.addAll(ids(Event.Denied.class));
    answered.addAll(ids(Event.Undecided.class));
    return answered;
  }

  private Set<Integer> ids(Class<? extends Event.OfClaim> kind) {
    var ids = new HashSet<Integer>();
    for (var entry : history.entries()) {
      if (kind.isInstance(entry.event())) {
        ids.add(kind.cast(entry.event()).of().id());
      }
    }
    return ids;
  }

  private static Set<Integer> ids(List<ObservedClaim> claims) {
    return claims.stream().map(ObservedClaim::id).collect(Collectors.toSet());
  }

  private static long names(List<ObservedClaim> claims) {
    return claims.stream().map(ObservedClaim::name).distinct().count();
  }

  private boolean await(Duration timeout, Poll.Check<RuntimeException> condition)
      throws InterruptedException {
    return new Poll(history::nowNanos, POLL).until(timeout, condition);
  }

  private void sleepUntil(long nanos) throws InterruptedException {
    long left = nanos - history.nowNanos();
    if (left > 0) {
      progress.accept(
          "holding the cut for %.1f s more".formatted(Duration.ofNanos(left).toMillis() / 1000.0));
      Thread.sleep(Duration.ofNanos(left));
    }
  }
}
