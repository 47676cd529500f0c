package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.ProcessName;
import io.roster.net.transport.Frame;
import io.roster.net.wire.WireException;
import io.roster.node.fleet.internal.FleetCluster.Node;
import io.roster.node.fleet.internal.shard.ShardTraffic;
import io.roster.node.fleet.internal.shard.ShardTraffic.Contents;
import io.roster.node.fleet.internal.shard.ShardTraffic.Letter;
import io.roster.node.fleet.internal.wire.ShardWire;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A former owner of a shard returns a client's cast to a node that lacks its type. */
@Timeout(120)
final class ReturnedCastIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @AutoClose private final TallyFleet tallies = new TallyFleet(TIMEOUT);
  private final FleetCluster cluster = tallies.cluster;

  @Test
  void the_cast_is_sent_again_as_it_came() throws Exception {
    Node owner = cluster.start("owner");
    Node entry = cluster.start("entry", 0);
    cluster.awaitWorking();
    owner.fleet.start(new ProcessName("w"), "tally", "").orElseThrow();
    var usual = new CompletableFuture<Frame>();
    cluster.loses = (from, frame) -> note(from.equals(entry), frame, usual);
    var _ =
        entry
            .fleet
            .worker(Tally.type(), "w")
            .<Integer>call(it -> new Tally.Add(1, it), TIMEOUT)
            .orElseThrow();
    Letter sent = letterOf(usual);
    var again = new CompletableFuture<Frame>();
    cluster.loses = (from, frame) -> note(from.equals(entry), frame, again);
    var contents =
        new Contents("foreign", ByteString.copyFromUtf8("bytes"), true, Optional.empty(), 0, "");
    var cast =
        new Letter(
            sent.shard(), sent.term() - 1, sent.worker(), sent.kind(), sent.type(), 0, contents);

    owner.sendFleetFrame(entry, ShardWire.encode(new ShardTraffic.Returned(cast, false)));

    assertThat(letterOf(again).contents()).isEqualTo(contents);
  }

  /** Loses no frame. */
  private static boolean note(boolean isWatched, Frame frame, CompletableFuture<Frame> letter) {
    if (isWatched && FleetCluster.contains(frame, Letter.class)) {
      letter.complete(frame);
    }
    return false;
  }

  private static Letter letterOf(CompletableFuture<Frame> frame) throws WireException {
    assertThat(frame).succeedsWithin(TIMEOUT);
    return (Letter) ShardWire.decode(frame.join().payload()).orElseThrow();
  }
}
