package io.roster.net.internal.entry;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;
import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.internal.process.Request.Outcome;
import io.roster.core.process.SendResult;
import io.roster.core.server.CallFailure;
import io.roster.core.signal.ExitReason;
import io.roster.net.codec.MessageTypes;
import io.roster.net.wire.ClientMessage.Operation;
import io.roster.net.wire.ClientMessage.Recipient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node that lacks the type of casts asks the receiver's node once for all of them. */
class CastChecksTest {

  private static final String UNKNOWN = "expected a registered message type, got: \"note\"";

  private final List<CompletableFuture<Outcome>> probes = new ArrayList<>();
  private Pid receiver = Pid.outside(new NodeId(new NodeName("b"), 1));
  private long nanos;

  private final CastChecks checks =
      new CastChecks(
          new NodeName("a"),
          MessageTypes.standard(),
          new Ticker() {
            @Override
            public long read() {
              return nanos;
            }
          },
          (message, host, budget) -> {
            probes.add(new CompletableFuture<>());
            return probes.getLast();
          });

  private CompletableFuture<Optional<CallFailure>> cast() {
    var to = new Recipient.At(receiver);
    var message = new Operation.Deliver(to, "note", ByteString.EMPTY, false, "");
    return checks.refusalOf(message, receiver, Duration.ofHours(1));
  }

  private void accept() {
    probes.getLast().complete(new Outcome.ServerEnded(receiver, ExitReason.normal()));
  }

  private void refuse() {
    probes.getLast().complete(new Outcome.Refused(new SendResult.NotEncodable(UNKNOWN)));
  }

  @Test
  void casts_share_an_acceptance_for_five_seconds() {
    var waiting = List.of(cast(), cast());
    assertThat(waiting).noneMatch(CompletableFuture::isDone);

    accept();

    assertThat(waiting).allSatisfy(it -> assertThat(it).isCompletedWithValue(Optional.empty()));
    assertThat(cast()).isCompletedWithValue(Optional.empty());
    assertThat(probes).hasSize(1);
    nanos += Duration.ofSeconds(5).toNanos();
    assertThat(cast()).isNotDone();
  }

  @Test
  void an_acceptance_does_not_outlast_its_node() {
    var first = cast();
    accept();
    assertThat(first).isCompletedWithValue(Optional.empty());

    receiver = Pid.outside(new NodeId(new NodeName("b"), 2));

    assertThat(cast()).isNotDone();
  }

  @Test
  void a_refusal_counts_for_no_other_cast() {
    var first = cast();
    var second = cast();

    refuse();

    assertThat(first).isCompletedWithValue(Optional.of(new CallFailure.NotEncodable(UNKNOWN)));
    assertThat(second).isNotDone();
    accept();
    assertThat(second).isCompletedWithValue(Optional.empty());
    assertThat(cast()).isNotDone();
  }

  @Test
  void a_cast_asks_for_itself_if_the_one_that_it_waits_for_gets_no_answer() {
    var impatient = cast();
    var waiting = cast();

    probes.getLast().complete(new Outcome.TimedOut(Duration.ofMillis(1)));

    assertThat(impatient).isCompletedWithValue(Optional.empty());
    refuse();
    assertThat(waiting).isCompletedWithValueMatching(Optional::isPresent);
  }
}
