package io.roster.bench.pekko;

import com.typesafe.config.ConfigFactory;
import io.roster.bench.Harness;
import io.roster.bench.load.CounterCalls;
import io.roster.bench.load.LoadServer;
import io.roster.bench.load.Polling;
import io.roster.bench.load.Tally;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings.PassivationStrategySettings$;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.pattern.Patterns;

/** A JVM with a member of a Pekko cluster that has sharded counters. */
final class DurableNode implements CounterCalls {

  private static final EntityTypeKey<DurableCounter.Increment> COUNTER =
      EntityTypeKey.create(DurableCounter.Increment.class, "counter");
  private static final EntityTypeKey<DurableCounter.Increment> BRIEF =
      EntityTypeKey.create(DurableCounter.Increment.class, "brief");
  private static final Duration BRIEF_TIME = Duration.ofSeconds(1);

  /**
   * Ten shards for each node, as Pekko recommends. One inbound lane, because the nodes share their
   * cores.
   */
  private static final String CONFIG =
      """
      pekko {
        actor.provider = cluster
        actor.serializers.counter = "io.roster.bench.pekko.DurableSerializer"
        actor.serialization-bindings {
          "io.roster.bench.pekko.DurableCounter$Increment" = counter
          "io.roster.bench.pekko.DurableCounter$State" = counter
        }
        remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
        remote.artery.advanced.inbound-lanes = 1
        cluster.min-nr-of-members = 3
        cluster.jmx.enabled = off
        cluster.sharding.number-of-shards = 30
        coordinated-shutdown.run-by-jvm-shutdown-hook = off
      }
      batching-store.class = "io.roster.bench.pekko.BatchingStore"
      jdbc-durable-state-store.slick {
        profile = "slick.jdbc.PostgresProfile$"
        db { driver = "org.postgresql.Driver", numThreads = 8, minConnections = 8, maxConnections = 8 }
      }
      """;

  private final ClusterSharding sharding;

  private DurableNode(ClusterSharding sharding) {
    this.sharding = sharding;
  }

  /** Takes the arguments of a node of a load cluster. */
  public static void main(String[] arguments) throws Exception {
    String url = LoadServer.readUrl();
    boolean isBatching = arguments[0].startsWith(DurablePeer.BATCHING);
    var chosen =
        Map.of(
            "pekko.persistence.state.plugin",
            isBatching ? "batching-store" : "jdbc-durable-state-store",
            "batching-store.url",
            url,
            "jdbc-durable-state-store.slick.db.url",
            url);
    var config = ConfigFactory.parseMap(chosen).withFallback(ConfigFactory.parseString(CONFIG));
    var system = ActorSystem.create(Behaviors.empty(), arguments[1], ConfigFactory.load(config));
    var cluster = Cluster.get(system);
    cluster.join(
        arguments.length > 3 ? AddressFromURIString.parse(arguments[3]) : system.address());

    var sharding = ClusterSharding.get(system);
    var brief =
        ClusterShardingSettings.create(system)
            .withPassivationStrategy(
                PassivationStrategySettings$.MODULE$
                    .defaults()
                    .withIdleEntityPassivation(BRIEF_TIME));
    var _ = sharding.init(Entity.of(COUNTER, DurableCounter::new));
    var _ = sharding.init(Entity.of(BRIEF, DurableCounter::new).withSettings(brief));

    var server = new LoadServer(new DurableNode(sharding), Integer.parseInt(arguments[2]));
    server.on(
        "members",
        count -> Polling.await(count + " members", () -> up(cluster) == Integer.parseInt(count)));
    // Pekko looks for idle entities twice in each timeout.
    server.act("passivated", _ -> Thread.sleep(BRIEF_TIME.multipliedBy(2)));
    server.on("drop", _ -> dropNewIds(system));
    server.serve(system.address().toString());
  }

  /** Stops the entities of this node that first calls have started. */
  private static double dropNewIds(ActorSystem<?> system) throws Exception {
    var classic = system.classicSystem();
    var region =
        org.apache.pekko.cluster.sharding.ClusterSharding.get(classic).shardRegion(COUNTER.name());
    classic
        .actorSelection(region.path() + "/*/" + LoadServer.NEW_PREFIX + "*")
        .tell(PoisonPill.getInstance(), ActorRef.noSender());
    return Polling.await(
        "the new entities to stop",
        () -> {
          var reply =
              Patterns.ask(region, ShardRegion.getShardRegionStateInstance(), Harness.TIMEOUT);
          var state = (ShardRegion.CurrentShardRegionState) reply.toCompletableFuture().get();
          return state.getFailed().isEmpty()
              && state.getShards().stream()
                  .flatMap(shard -> shard.getEntityIds().stream())
                  .noneMatch(id -> id.startsWith(LoadServer.NEW_PREFIX));
        });
  }

  private static long up(Cluster cluster) {
    return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
        .filter(member -> member.status().equals(MemberStatus.up()))
        .count();
  }

  @Override
  public void increment(Tally tally, List<IntSupplier> callers) throws Exception {
    var all = callers.stream().map(_ -> new CompletableFuture<Boolean>()).toList();
    for (int i = 0; i < all.size(); i++) {
      callNext(tally, callers.get(i), all.get(i));
    }
    CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)).get();
  }

  /** Each reply triggers the next call, so that no thread has to be woken. */
  private void callNext(Tally tally, IntSupplier caller, CompletableFuture<Boolean> done) {
    int index = caller.getAsInt();
    if (index == DONE) {
      done.complete(true);
      return;
    }
    var _ =
        sharding
            .entityRefFor(tally.isBrief() ? BRIEF : COUNTER, tally.id(index))
            .ask(DurableCounter.Increment::new, Harness.TIMEOUT)
            .thenAccept(
                count -> {
                  tally.replied(index, count);
                  callNext(tally, caller, done);
                })
            .exceptionally(
                failure -> {
                  done.completeExceptionally(failure);
                  return null;
                });
  }
}
