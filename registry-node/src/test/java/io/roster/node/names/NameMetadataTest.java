package io.roster.node.names;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessSystem;
import io.roster.junit.internal.InMemoryNameStore;
import io.roster.net.transport.Transport;
import io.roster.node.LogLines;
import io.roster.node.names.NamesCluster.NamesNode;
import io.roster.node.names.claim.Claim;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class NameMetadataTest {
  private static final ProcessName ADA = new ProcessName("users/ada");
  private static final Map<String, String> ONLINE = Map.of("status", "online", "device", "phone");
  private static final Map<String, String> AWAY = Map.of("status", "away");
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final NamesOptions OPTIONS = NamesOptions.DEFAULT.withRegisterTimeout(TIMEOUT);

  private final InMemoryNameStore store = new InMemoryNameStore();
  private final NamesCluster cluster = new NamesCluster(OPTIONS, _ -> store);
  private final NamesNode a = cluster.start("a");
  private final NamesNode b = cluster.start("b");
  private final Pid owner = a.spawn();

  @BeforeEach
  void register() {
    a.names().register(ADA, owner, ONLINE);
    assertThat(b.names().await(ADA, TIMEOUT)).contains(owner);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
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

  @Test
  void an_update_needs_the_owner_and_valid_metadata() {
    assertThat(b.names().updateMetadata(ADA, b.spawn(), AWAY))
        .isEqualTo(new Registration.AlreadyRegistered(ADA, owner));
    assertRefused(a.names().updateMetadata("free", owner, AWAY), "nobody holds it");
    assertRefused(a.names().updateMetadata(ADA, owner, Map.of(Claim.FENCE, "9")), "fence");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> a.names().updateMetadata(ADA, owner, Map.of("k", "v".repeat(1024))));

    assertThat(a.names().claims()).singleElement().returns(ONLINE, Claim::metadata);
  }

  @Test
  void a_takeover_brings_its_metadata_even_to_the_present_owner() {
    Pid next = b.spawn();

    a.names().reRegister(ADA, next, AWAY);
    assertThat(claim(b)).returns(next, Claim::owner).returns(AWAY, Claim::metadata);

    b.names().reRegister(ADA, next, ONLINE);
    b.names().reRegister(ADA, next);
    assertThat(claim(b).metadata()).isEqualTo(ONLINE);
  }

  @Test
  void register_ignores_other_metadata_and_warns_once() {
    try (var log = new LogLines(GlobalNames.class)) {
      a.names().register(ADA, owner, ONLINE);
      a.names().register(ADA, owner);
      a.names().register(ADA, a.spawn(), AWAY);
      assertThat(log.all()).isEmpty();

      a.names().register(ADA, owner, AWAY);
      a.names().register(ADA, owner, AWAY);

      assertThat(log.all()).singleElement().asString().contains("WARN", "updateMetadata");
      assertThat(claim(a).metadata()).isEqualTo(ONLINE);
    }
  }

  @Test
  void an_update_is_refused_until_the_last_older_member_has_gone() {
    try (var mixed = new InMemoryCluster()) {
      var old = mixed.start("old", 1);
      var node = mixed.start("new", 1);
      Transport links =
          Reflection.newProxy(
              Transport.class,
              (_, method, arguments) ->
                  method.getName().equals("protocol")
                      ? 5
                      : method.invoke(node.transport(), arguments));
      try (var system = ProcessSystem.builder(node.id()).build();
          var names = GlobalNames.start(system, links, node.membership(), store, OPTIONS)) {
        mixed.awaitDelivery();
        Pid pid = new NamesNode(node, system, names).spawn();
        names.register("joe", pid);
        assertRefused(names.updateMetadata("joe", pid, AWAY), "node old has an older release");

        mixed.crash(old);
        mixed.awaitDelivery();

        assertThat(names.updateMetadata("joe", pid, AWAY))
            .isInstanceOf(Registration.Registered.class);
      }
    }
  }

  private static Claim claim(NamesNode node) {
    return node.names().claim(ADA).orElseThrow();
  }

  private static void assertRefused(Registration outcome, String why) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Registration.Refused.class, it -> assertThat(it.detail()).contains(why));
  }
}
