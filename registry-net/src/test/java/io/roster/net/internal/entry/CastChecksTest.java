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

  private void refuse(String detail) {
    probes.getLast().complete(new Outcome.Refused(new SendResult.NotEncodable(detail)));
  }

  @Test
  void casts_share_an_answer_for_five_seconds() {
    var waiting = List.of(cast(), cast());
    assertThat(waiting).noneMatch(CompletableFuture::isDone);

    probes.getLast().complete(new Outcome.ServerEnded(receiver, ExitReason.normal()));

    assertThat(waiting).allSatisfy(it -> assertThat(it).isCompletedWithValue(Optional.empty()));
    assertThat(cast()).isCompletedWithValue(Optional.empty());
    assertThat(probes).hasSize(1);
    nanos += Duration.ofSeconds(5).toNanos();
    assertThat(cast()).isNotDone();
  }

  @Test
  void the_refusal_of_a_type_counts_for_all_casts_until_its_node_restarts() {
    var waiting = List.of(cast(), cast());

    refuse(UNKNOWN);

    Optional<CallFailure> refusal = Optional.of(new CallFailure.NotEncodable(UNKNOWN));
    assertThat(waiting).allSatisfy(it -> assertThat(it).isCompletedWithValue(refusal));
    assertThat(cast()).isCompletedWithValue(refusal);
    receiver = Pid.outside(new NodeId(new NodeName("b"), 2));
    assertThat(cast()).isNotDone();
  }

  @Test
  void a_cast_asks_again_if_the_one_that_it_waits_for_gets_no_answer() {
    var impatient = cast();
    var waiting = List.of(cast(), cast());

    probes.getLast().complete(new Outcome.TimedOut(Duration.ofMillis(1)));

    assertThat(impatient).isCompletedWithValue(Optional.empty());
    assertThat(probes).hasSize(2);
    refuse(UNKNOWN);
    assertThat(waiting)
        .allSatisfy(it -> assertThat(it).isCompletedWithValueMatching(Optional::isPresent));
  }

  @Test
  void the_refusal_of_one_message_counts_for_no_other() {
    var first = cast();
    var second = cast();

    refuse("expected a variant");

    assertThat(first).isCompletedWithValueMatching(Optional::isPresent);
    assertThat(second).isCompletedWithValue(Optional.empty());
    assertThat(cast()).isNotDone();
  }
}
