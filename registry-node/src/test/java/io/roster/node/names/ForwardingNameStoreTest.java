package io.roster.node.names;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.junit.internal.InMemoryNameStore;
import io.roster.net.transport.LoopbackNetwork;
import io.roster.net.transport.Transport;
import io.roster.node.health.internal.SickNodes;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.NameStore;
import io.roster.node.names.internal.NameStoreContract;
import io.roster.node.names.internal.StoreAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ForwardingNameStoreTest implements NameStoreContract {

  private final ExecutorService inbox = Executors.newSingleThreadExecutor();
  private final List<NodeName> joined = new ArrayList<>();
  private final LoopbackNetwork network = new LoopbackNetwork();
  private final NameStore outside = node("outside", unavailable());
  private final NameStore inside = node("inside", new InMemoryNameStore());

  @AfterEach
  void close() {
    network.close();
    inbox.close();
  }

  @Override
  public NameStore store() {
    return outside;
  }

  @Override
  public NameStore other() {
    return inside;
  }

  @Test
  void a_peer_that_is_set_aside_is_not_asked() {
    var sick = new SickNodes();
    sick.setAside(Set.of(join("deaf").self().name()));
    var store = ForwardingNameStore.start(unavailable(), join("z"), sick);
    linkAll();
    var claim = SampleClaims.claim("z", 1, 1);

    assertThat(ask(store, take(claim))).isEqualTo(new StoreAnswer.Granted(claim));
  }

  @Test
  void a_peer_that_cannot_help_is_not_asked_again() {
    var _ = node("also-outside", unavailable());
    var claim = SampleClaims.claim("outside", 1, 1);

    assertThat(ask(outside, take(claim))).isInstanceOf(StoreAnswer.Unavailable.class);
    assertThat(ask(outside, take(claim))).isEqualTo(new StoreAnswer.Granted(claim));
    assertThat(ask(outside, take(claim))).isEqualTo(new StoreAnswer.Granted(claim));
  }

  @Test
  void the_outcome_is_unknown_if_the_link_ends_before_the_answer() {
    var deaf = join("deaf").self().name();
    linkAll();
    var answer = new CompletableFuture<StoreAnswer>();
    outside.submit(take(SampleClaims.claim("outside", 1, 1)), answer::complete);

    network.leave(deaf);

    assertThat(answer)
        .succeedsWithin(Duration.ofSeconds(20))
        .isEqualTo(new StoreAnswer.Indeterminate("lost the link to node deaf#1"));
  }

  private NameStore node(String name, NameStore local) {
    var store = ForwardingNameStore.start(local, join(name), new SickNodes());
    linkAll();
    return store;
  }

  private Transport join(String name) {
    joined.add(new NodeName(name));
    return network.join(new NodeId(joined.getLast(), 1), inbox, _ -> false);
  }

  private void linkAll() {
    joined.forEach(one -> joined.forEach(other -> network.link(one, other)));
  }

  private static NameStore unavailable() {
    var store = new InMemoryNameStore();
    store.close();
    return store;
  }
}
