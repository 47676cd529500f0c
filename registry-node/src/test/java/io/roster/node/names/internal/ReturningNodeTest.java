package io.roster.node.names.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.RegistrationId;
import io.roster.node.names.claim.Resolver;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.NamesInput.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** After a pause, the link to a node can return before gossip says that the node is alive. */
class ReturningNodeTest {
  private static final ProcessName NAME = new ProcessName("x");
  private static final NodeId A = SampleClaims.node("a");
  private static final NodeId B = SampleClaims.node("b");
  private static final Pid NEWCOMER = new Pid(A, 1);
  private static final Claim OF_B =
      Claim.first(NAME, 1, new Pid(B, 1), new RegistrationId(B, 1), Map.of());
  private static final Duration TICK = Duration.ofMillis(100);

  private final NameTable table = new NameTable(A, Resolver.KEEP_OLDER, 0);
  private final List<Registration> replies = new ArrayList<>();
  private StoredName stored = new StoredName.Held(OF_B);
  private long nowNanos;

  @BeforeEach
  void declareDead() {
    handle(new NamesInput.MemberUp(B));
    handle(new NamesInput.LinkUp(B));
    handle(new NamesInput.MemberDown(B));
  }

  @Test
  void a_node_keeps_its_name_between_the_return_of_its_link_and_the_news_of_gossip() {
    relink();

    register();
    pass(Duration.ofMillis(300));
    handle(new NamesInput.MemberUp(B));
    pass(Duration.ofSeconds(2));

    assertThat(replies).containsExactly(new Registration.AlreadyRegistered(NAME, OF_B.owner()));
  }

  @Test
  void a_scan_keeps_the_records_of_a_node_whose_link_has_returned() {
    var held = new StoredName.Held(OF_B);
    relink();

    handle(new NamesInput.Scanned(List.of(held)));
    pass(TICK);

    assertThat(stored).isEqualTo(held);
  }

  @Test
  void the_name_is_granted_if_gossip_stays_silent() {
    relink();

    register();
    pass(Duration.ofSeconds(3));

    assertThat(replies).containsExactly(new Registration.Registered(NAME, NEWCOMER));
  }

  @Test
  void a_link_from_before_the_death_delays_nothing() {
    register();
    pass(TICK);

    assertThat(replies).containsExactly(new Registration.Registered(NAME, NEWCOMER));
  }

  @Test
  void a_link_that_is_lost_again_delays_nothing() {
    relink();
    handle(new NamesInput.LinkDown(B));

    register();
    pass(TICK);

    assertThat(replies).containsExactly(new Registration.Registered(NAME, NEWCOMER));
  }

  private void relink() {
    handle(new NamesInput.LinkDown(B));
    handle(new NamesInput.LinkUp(B));
  }

  private void register() {
    handle(
        new NamesInput.Register(1, NAME, NEWCOMER, Map.of(), new Mode.Unique(), 2, Long.MAX_VALUE));
  }

  private void pass(Duration time) {
    for (long ticks = time.dividedBy(TICK); ticks > 0; ticks--) {
      nowNanos += TICK.toNanos();
      perform(table.tick(nowNanos));
    }
  }

  private void handle(NamesInput input) {
    perform(table.handle(input, nowNanos));
  }

  private void perform(List<NamesEffect> effects) {
    for (NamesEffect effect : List.copyOf(effects)) {
      if (effect instanceof NamesEffect.Submit(long ticket, var operation)) {
        var applied = operation.apply(Optional.of(stored));
        stored = applied.next().orElse(stored);
        handle(new NamesInput.Stored(ticket, applied.answer()));
      } else if (effect instanceof NamesEffect.Reply(_, var registration)) {
        replies.add(registration);
      }
    }
  }
}
