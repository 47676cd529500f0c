package io.roster.junit;

import static io.roster.junit.Owners.idle;
import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.node.RosterNode;
import io.roster.node.names.NameEvent;
import io.roster.node.names.claim.Claim;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

class NameMetadataTest {
  private static final ProcessName ADA = new ProcessName("users/ada");
  private static final Map<String, String> ONLINE = Map.of("status", "online", "device", "phone");
  private static final Map<String, String> AWAY = Map.of("status", "away");

  private final TestCluster cluster;
  private final RosterNode a;
  private final RosterNode b;
  private final Pid owner;

  NameMetadataTest(Mode mode) {
    cluster = mode.start(2);
    a = cluster.node("a");
    b = cluster.node("b");
    owner = idle(a);
  }

  @BeforeEach
  void register() {
    a.names().register(ADA, owner, ONLINE);
    assertThat(b.names().await(ADA, TIMEOUT)).contains(owner);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ModeTest
  void an_update_from_any_node_changes_only_the_metadata_and_causes_no_event() {
    Claim before = claim(a);
    var events = new CopyOnWriteArrayList<NameEvent>();
    var _ = a.names().watchAll(events::add);

    assertThat(b.names().updateMetadata(ADA, owner, AWAY))
        .isEqualTo(new Registration.Registered(ADA, owner));

    assertThat(List.of(claim(a), claim(b)))
        .containsOnly(
            new Claim(
                ADA, before.epoch(), before.since(), owner, before.id(), before.replaces(), AWAY));
    a.names().unregister(ADA, owner);
    await().atMost(TIMEOUT).until(() -> !events.isEmpty());
    assertThat(events).containsExactly(new NameEvent.Unregistered(ADA, owner));
  }

  @ModeTest
  void an_update_needs_the_owner_and_valid_metadata() {
    assertThat(b.names().updateMetadata(ADA, idle(b), AWAY))
        .isEqualTo(new Registration.AlreadyRegistered(ADA, owner));
    assertRefused(a.names().updateMetadata("free", owner, AWAY), "nobody holds it");
    assertRefused(a.names().updateMetadata(ADA, owner, Map.of(Claim.FENCE, "9")), "fence");
    assertRefused(a.names().register(new ProcessName("x"), owner, Map.of("fence", "9")), "fence");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> a.names().updateMetadata(ADA, owner, Map.of("k", "v".repeat(1024))));

    assertThat(a.names().claims()).singleElement().returns(ONLINE, Claim::metadata);
  }

  @ModeTest
  void a_takeover_brings_its_metadata_even_to_the_present_owner() {
    Pid next = idle(b);

    a.names().reRegister(ADA, next, AWAY);
    assertThat(claim(b)).returns(next, Claim::owner).returns(AWAY, Claim::metadata);

    b.names().reRegister(ADA, next, ONLINE);
    b.names().reRegister(ADA, next);
    assertThat(claim(b).metadata()).isEqualTo(ONLINE);
  }

  @ModeTest
  void registering_again_updates_the_metadata_and_keeps_the_token() {
    long token = claim(a).epoch();
    a.names().register(ADA, owner);
    a.names().registerAll(Map.of(ADA, owner));
    a.names().register(ADA, idle(a), AWAY);
    assertThat(claim(a).metadata()).isEqualTo(ONLINE);

    assertThat(b.names().register(ADA, owner, AWAY))
        .isEqualTo(new Registration.Registered(ADA, owner));
    assertThat(List.of(claim(a), claim(b))).map(Claim::metadata).containsOnly(AWAY);

    var _ = a.names().registerAsync(ADA, owner, ONLINE);
    a.names().registerAsync(ADA, owner, Map.of()).join();
    assertThat(claim(a)).returns(ONLINE, Claim::metadata).returns(token, Claim::epoch);
  }

  private static Claim claim(RosterNode node) {
    return node.names().claim(ADA).orElseThrow();
  }

  private static void assertRefused(Registration outcome, String why) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Registration.Refused.class, it -> assertThat(it.detail()).contains(why));
  }
}
