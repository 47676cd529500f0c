package io.roster.node.names.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.NamesInput.Mode;
import io.roster.node.names.internal.history.OwnerEnd;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A deliberate change of the owner must not look like a conflict. */
class TakeoverTest {
  private static final ProcessName NAME = new ProcessName("x");
  private static final NodeId A = SampleClaims.node("a");
  private static final NodeId B = SampleClaims.node("b");
  private static final NodeId C = SampleClaims.node("c");

  private final NameTable table = new NameTable(A, Resolver.KEEP_OLDER, 0);

  @Test
  void a_join_does_not_shorten_the_wait_for_a_successor_that_was_overtaken() {
    Claim third = transfer(transfer(register(new Mode.Unique()), B), C);
    table.handle(new NamesInput.MemberUp(C), 0);
    table.handle(new NamesInput.LinkUp(C), 0);
    table.handle(new NamesInput.Received(C, new NamesMessage.Snapshot(1, 0, 1, List.of(third))), 0);
    table.handle(new NamesInput.Received(C, new NamesMessage.Digest(0, 0, false)), 0);

    assertThat(contestsAt(400)).isFalse();
    assertThat(contestsAt(900)).isTrue();
  }

  @Test
  void replacing_a_lease_during_its_failover_continues_its_tenure() {
    Claim reserved = Claim.first(NAME, 1, new Pid(B, 1), new RegistrationId(B, 1), Map.of());
    table.handle(new NamesInput.Reserve(reserved), 0);

    Claim taken = register(new Mode.Replace());

    assertThat(taken.since()).isEqualTo(reserved.since());
    assertThat(taken.epoch()).isGreaterThan(reserved.epoch());
  }

  @Test
  void a_lease_that_has_released_an_older_name_does_not_stop_its_next_owner() {
    Claim next = register(new Mode.Unique());
    var lease = new Pid(A, 2);
    Claim reserved = Claim.first(NAME, 1, lease, new RegistrationId(B, 1), Map.of());
    var mode = new Mode.Restore(reserved);
    table.handle(new NamesInput.Reserve(reserved), 0);
    table.handle(new NamesInput.Register(2, NAME, lease, Map.of(), mode, 3, Long.MAX_VALUE), 0);

    table.handle(new NamesInput.Unreserve(reserved, OwnerEnd.RELEASED, ""), 0);
    table.tick(TimeUnit.SECONDS.toNanos(1));

    assertThat(table.table().claim(NAME.value())).contains(next);
  }

  private Claim register(Mode mode) {
    var request =
        new NamesInput.Register(1, NAME, new Pid(A, 1), Map.of(), mode, 2, Long.MAX_VALUE);
    var submit = (NamesEffect.Submit) table.handle(request, 0).getFirst();
    StoreAnswer answer = submit.operation().apply(Optional.empty()).answer();
    table.handle(new NamesInput.Stored(submit.ticket(), answer), 0);
    return table.table().claim(NAME.value()).orElseThrow();
  }

  private static Claim transfer(Claim claim, NodeId to) {
    return claim.transferredTo(new Pid(to, 1), new RegistrationId(to, 1), Map.of());
  }

  private boolean contestsAt(long millis) {
    return table.tick(TimeUnit.MILLISECONDS.toNanos(millis)).stream()
        .anyMatch(it -> it instanceof NamesEffect.Send(_, NamesMessage.Contest _));
  }
}
