package io.roster.net.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.Alias;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.codec.LocalCodec;
import java.math.BigDecimal;
import java.time.Month;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A local message is copied only if it is mutable and has a codec. */
@Timeout(120)
class IsolationTest {

  record Put(List<String> names, List<String> more, ReplyTo<String> replyTo) {}

  record Ranked(SortedSet<String> names) {}

  record Named(Set<String> names) {}

  record Unregistered(List<String> names) {}

  static final class Meters {
    final long value;

    Meters(long value) {
      this.value = value;
    }
  }

  private final MessageTypes types =
      MessageTypes.builder()
          .codec("meters", Meters.class, Long.class, it -> it.value, Meters::new)
          .register("put", Put.class)
          .register("ranked", Ranked.class)
          .register("names", Named.class)
          .build();
  private final LocalCodec<?> local = types.unwrap(LocalCodec.class);

  @SuppressWarnings("ReferenceEquality") // a failure of isSameAs would print the whole graph
  private void assertPassedByReference(Object value) {
    assertThat(local.isolate(value) == value).as("the same instance").isTrue();
  }

  @Test
  void an_immutable_value_is_not_copied() {
    assertPassedByReference(new Named(Set.of("a")));
    assertPassedByReference(Map.of("a", List.of(BigDecimal.ONE, new Meters(1))));
  }

  @Test
  void a_value_with_a_part_that_has_no_codec_is_not_copied() {
    assertPassedByReference(new Unregistered(new ArrayList<>()));
    assertPassedByReference(new ArrayList<>(List.of(new Object())));
    assertPassedByReference(new LinkedBlockingQueue<>());
  }

  @Test
  void a_cycle_or_a_graph_with_too_many_paths_is_not_copied() {
    var cycle = new ArrayList<Object>();
    cycle.add(cycle);
    Object graph = List.of();
    for (int i = 0; i < 60; i++) {
      graph = List.of(graph, graph);
    }

    assertPassedByReference(cycle);
    assertPassedByReference(graph);
  }

  @Test
  void a_copy_shares_immutable_parts_and_keeps_nulls() {
    try (var system = ProcessSystem.local("a")) {
      var names = new ArrayList<>(Arrays.asList("a", null));
      var put = new Put(names, List.of("b"), ReplyTo.of(system, new Alias(system.node(), 1)));

      var copy = (Put) local.isolate(put);
      names.clear();

      assertThat(copy.names()).containsExactly("a", null);
      assertThat(copy.more()).isSameAs(put.more());
      assertThat(copy.replyTo()).isSameAs(put.replyTo());
    }
  }

  @Test
  void the_copy_of_an_empty_enum_collection_keeps_its_class() {
    var set = EnumSet.noneOf(Month.class);
    var map = new EnumMap<Month, String>(Month.class);

    assertThat(local.isolate(set)).isInstanceOf(EnumSet.class).isNotSameAs(set);
    assertThat(local.isolate(map)).isInstanceOf(EnumMap.class).isNotSameAs(map);
  }

  @Test
  void any_comparator_is_copied_but_not_sent() {
    var names = new TreeSet<>(Comparator.comparingInt(String::length));
    names.addAll(List.of("aaa", "z"));

    var copy = (Ranked) local.isolate(new Ranked(names));

    assertThat(copy.names()).isNotSameAs(names);
    assertThat(copy.names().comparator()).isSameAs(names.comparator());
    for (Object message : List.of(new Ranked(names), new Named(names), names, List.of(names))) {
      assertThatThrownBy(() -> types.encode(message)).hasMessageContaining("comparator");
      assertThatThrownBy(() -> local.pack(message)).hasMessageContaining("comparator");
    }
  }

  record Rebuilt(SortedSet<String> names, ReplyTo<String> reply) {
    Rebuilt {
      var sorted = new TreeSet<>(Comparator.comparingInt(String::length));
      sorted.addAll(names);
      names = sorted;
    }
  }

  @Test
  void a_comparator_that_a_constructor_rebuilds_is_sent() throws Exception {
    try (var system = ProcessSystem.local("a")) {
      ReplyTo<String> reply = ReplyTo.of(system, new Alias(system.node(), 1));
      TypeCodec codec = types.codecOf(Rebuilt.class);
      var sent = new Rebuilt(new TreeSet<>(List.of("aaa", "z")), reply);

      var received = (Rebuilt) codec.decode(codec.encode(sent), _ -> reply);
      received.names().add("bb");

      assertThat(received.names()).containsExactly("z", "bb", "aaa");
    }
  }

  @Test
  void an_access_order_that_would_be_lost_is_not_sent() {
    Set<String> recent = Collections.newSetFromMap(new LinkedHashMap<>(16, 0.75f, true));

    assertThatThrownBy(() -> types.encode(new Named(recent))).hasMessageContaining("access order");
    assertThatThrownBy(() -> types.encode(new SnapshotTest.Recent()))
        .hasMessageContaining("Recent");
  }
}
