package io.roster.node.leases.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.net.wire.RegistryReply;
import io.roster.net.wire.RegistryReply.Failed;
import io.roster.net.wire.RegistryReply.Problem;
import io.roster.net.wire.RegistryReply.Taken;
import io.roster.net.wire.RegistryRequest.Acquire;
import io.roster.net.wire.RegistryWire;
import io.roster.net.wire.WireException;
import io.roster.node.leases.internal.message.LeaseBatch;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseMessage.Answer;
import io.roster.node.leases.internal.message.LeaseOrigin;
import io.roster.node.leases.internal.message.LeaseTerm;
import io.roster.node.leases.wire.LeaseCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A wait that a release has ended gets its last refusal, and not a failure to repeat. */
class CancelledWaitTest {
  private static final NodeId SELF = new NodeId(new NodeName("a"), 1);
  private static final NodeId HOST = new NodeId(new NodeName("b"), 1);
  private static final Taken TAKEN = new Taken(new Pid(HOST, 2));
  private static final String TEXT = "a release has ended the wait";

  /** The answer to the second call, as release 7 encodes it. */
  private static final ByteString TEXT_ONLY =
      ByteString.fromHex(
          "0a0a5265706c69636174656412400a3e0802100242380a06416e73776572122e0804122a0a064661696c65"
              + "6412200805121c612072656c656173652068617320656e646564207468652077616974");

  private final ClientLeases machine = new ClientLeases(SELF, new UnlimitedResources(SELF), 0);
  private final List<RegistryReply> replies = new ArrayList<>();
  private long nowNanos;

  /** What release 7 knows of a failure. */
  sealed interface Release7 {
    record Failed(Problem problem, String detail) implements Release7 {}
  }

  @Test
  void the_code_decides_whatever_the_text() {
    awaitSecondAnswer(10);

    receive(new Answer(2, new Failed(Problem.UNAVAILABLE, "other words", true)));

    assertThat(replies).containsExactly(TAKEN);
  }

  @Test
  void the_text_of_a_node_of_version_9_counts_as_the_code() throws WireException {
    awaitSecondAnswer(9);

    handle(new ClientLeaseInput.Received(HOST, LeaseCodec.decode(TEXT_ONLY)));

    assertThat(replies).containsExactly(TAKEN);
  }

  @Test
  void the_text_of_a_node_of_version_10_decides_nothing() throws WireException {
    awaitSecondAnswer(10);

    handle(new ClientLeaseInput.Received(HOST, LeaseCodec.decode(TEXT_ONLY)));

    assertThat(replies).containsExactly(new Failed(Problem.UNAVAILABLE, TEXT));
  }

  @Test
  void a_host_sends_the_code_and_the_text_that_version_9_matches() throws WireException {
    ByteString sent = RegistryWire.REPLIES.encode(LeaseReplies.CANCELLED);

    assertThat(((Failed) RegistryWire.REPLIES.decode(sent)).isCancelled()).isTrue();
    assertThat(new RegistryWire<>(Release7.class).decode(sent))
        .isEqualTo(new Release7.Failed(Problem.UNAVAILABLE, TEXT));
  }

  private void awaitSecondAnswer(int version) {
    var term = new LeaseTerm(0, new Pid(HOST, 1));
    var record = new LeaseRecord(LeaseKey.of("id"), 60_000_000_000L, term, LeaseOrigin.UNKNOWN);
    handle(new ClientLeaseInput.LinkUp(HOST, version));
    receive(record.header(true));
    handle(new ClientLeaseInput.Request(1, new Acquire("id", "x", true, Map.of(), 5_000, 0)));
    receive(new Answer(1, TAKEN));
    nowNanos += LeaseTimes.WAIT_CHECK;
    tick();
  }

  private void receive(LeaseMessage message) {
    var batch = new LeaseBatch(1, 1, 0, 0, 0, 0, false, List.of(message));
    handle(new ClientLeaseInput.Received(HOST, batch));
  }

  private void handle(ClientLeaseInput input) {
    collect(machine.handle(input, nowNanos));
    tick();
  }

  private void tick() {
    collect(machine.tick(nowNanos));
  }

  private void collect(List<ClientLeaseEffect> effects) {
    for (ClientLeaseEffect effect : effects) {
      if (effect instanceof ClientLeaseEffect.Reply(_, RegistryReply reply)) {
        replies.add(reply);
      }
    }
  }
}
