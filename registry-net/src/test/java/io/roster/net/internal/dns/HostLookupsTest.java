package io.roster.net.internal.dns;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HostLookupsTest {
  private static final InetSocketAddress KNOWN = InetSocketAddress.createUnresolved("127.0.0.1", 1);
  private static final InetSocketAddress LATE = InetSocketAddress.createUnresolved("127.0.0.2", 1);

  private final CompletableFuture<List<InetSocketAddress>> slow = new CompletableFuture<>();
  private final HostLookups<String> lookups =
      new HostLookups<>("test", name -> name.equals("slow") ? slow.join() : List.of(KNOWN));

  @Test
  void a_slow_name_does_not_hold_back_the_others_and_has_one_lookup() {
    var names = List.of("slow", "quick");
    var first = lookups.start("slow");

    assertThat(lookups.findAll(names, Duration.ofMillis(1))).containsExactly(KNOWN);
    assertThat(lookups.start("slow")).isSameAs(first);

    slow.complete(List.of(LATE));
    assertThat(lookups.findAll(names, Duration.ofHours(1))).containsExactly(LATE, KNOWN);
  }
}
