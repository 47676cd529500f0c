package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.node.fleet.internal.NodeFleet;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.RowBytes;
import io.roster.node.fleet.internal.store.StoreException;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A state that other code has stored is converted or refused, and never misread. */
class StateVersionsTest {

  record Person(String name, String city) {}

  record Renamed(String fullName, String town) {}

  record Inserted(String name, String street, String city) {}

  record Get(ReplyTo<String> reply) {}

  /** Its state is the city, which each form stores in its own way. */
  static final class City implements Worker<String, Get> {
    @Override
    public String initialState() {
      return "new";
    }

    @Override
    public Next<String> handle(Get message, String city) {
      message.reply().reply(city);
      return Next.proceed(city.equals("new") ? "Oslo" : city);
    }
  }

  private static final WorkerType<String, Get, String> CITY =
      WorkerType.perId("city", City.class, _ -> new City());
  private static final WorkerType<String, Get, String> FIRST =
      CITY.withStoredForm(Person.class, city -> new Person("Ada", city), Person::city);
  private static final WorkerType<String, Get, String> INSERTED =
      CITY.withStoredForm(Inserted.class, city -> new Inserted("Ada", "", city), Inserted::city);
  private static final WorkerType<String, Get, String> MIGRATED =
      INSERTED.withVersion(2).withMigration(1, Person.class, Person::city);

  private static final Duration MOVES = Duration.ofSeconds(10);

  private volatile WorkerType<String, Get, String> code = FIRST;

  private TestCluster start() {
    RosterModule module = context -> context.worker(code);
    var cluster = TestCluster.start(1, module);
    var _ = get(cluster).orElseThrow();
    return cluster;
  }

  private void deploy(TestCluster cluster, WorkerType<String, Get, String> next) {
    code = next;
    cluster.advance(Duration.ofMinutes(3));
    String old = cluster.node().id().name().value();
    var _ = cluster.addNode();
    cluster.leave(old);
  }

  private CallResult<String> get(TestCluster cluster) {
    return cluster.worker(code, "1").call(Get::new, TIMEOUT);
  }

  private void assertRefused(TestCluster cluster, String reason) throws StoreException {
    var before = Rows.find(cluster, CITY.nameOf("1"));
    assertThat(failureOf(get(cluster)))
        .isInstanceOf(CallFailure.NotSent.class)
        .asString()
        .contains(reason);
    cluster.settle();
    assertThat(Rows.find(cluster, CITY.nameOf("1"))).isPresent().isEqualTo(before);
  }

  @Test
  void a_component_in_the_middle_is_refused_until_there_is_a_migration() throws Exception {
    try (var cluster = start()) {
      deploy(cluster, INSERTED);
      assertRefused(cluster, "Inserted.city");

      deploy(cluster, INSERTED.withVersion(2));
      assertRefused(cluster, "needs withMigration");

      deploy(cluster, MIGRATED);
      assertThat(get(cluster).orElseThrow()).isEqualTo("Oslo");
      assertThat(Rows.find(cluster, CITY.nameOf("1")).orElseThrow().version()).isEqualTo(2);
    }
  }

  @Test
  void older_code_refuses_a_later_version() throws Exception {
    code = MIGRATED;
    try (var cluster = start()) {
      deploy(cluster, FIRST);

      assertRefused(cluster, "only newer code can read");
    }
  }

  @ParameterizedTest
  @CsvSource({"DEFAULT, ''", "VOTERS, sqlite"})
  void a_later_version_stays_on_the_nodes_that_read_it(Mode mode, String store) {
    RosterModule module = context -> context.worker(code);
    try (var cluster = mode.start(3, store, module)) {
      Map<String, String> before = placesAfterCalls(cluster);
      code = MIGRATED;
      var _ = cluster.addNode("d");
      cluster.advance(MOVES);
      Map<String, String> withCanary = placesAfterCalls(cluster);
      Set<String> converted = Maps.filterValues(withCanary, "d"::equals).keySet();
      assertThat(converted).hasSizeBetween(1, before.size() / 2);

      var _ = cluster.addNode("e");
      code = FIRST;
      var _ = cluster.addNode("f");
      cluster.advance(MOVES);
      assertThat(Maps.filterKeys(placesAfterCalls(cluster), converted::contains).values())
          .isSubsetOf("d", "e");

      cluster.kill("d");
      cluster.advance(MOVES);
      assertThat(Maps.filterKeys(placesAfterCalls(cluster), converted::contains).values())
          .containsOnly("e");
    }
  }

  private Map<String, String> placesAfterCalls(TestCluster cluster) {
    List<String> ids = IntStream.range(0, 40).mapToObj(Integer::toString).toList();
    ids.forEach(id -> cluster.worker(FIRST, id).call(Get::new, TIMEOUT).orElseThrow());
    cluster.settle();
    return Maps.toMap(ids, id -> cluster.nodeOf(FIRST, id));
  }

  @Test
  void renamed_components_load() {
    try (var cluster = start()) {
      deploy(
          cluster,
          CITY.withStoredForm(Renamed.class, city -> new Renamed("Ada", city), Renamed::town));

      assertThat(get(cluster).orElseThrow()).isEqualTo("Oslo");
    }
  }

  @Test
  void a_state_of_format_1_loads_unchecked_and_a_read_leaves_it_as_it_is() throws Exception {
    try (var cluster = TestCluster.start(1, FIRST)) {
      ByteString bare = ByteString.fromHex("0a0341646112044f736c6f");
      var row =
          new Imported("city", CITY.nameOf("1"), Optional.empty(), Optional.of(bare), List.of());
      var _ = ((NodeFleet) cluster.node().fleet()).admin().exports().store().insert(List.of(row));

      assertThat(get(cluster).orElseThrow()).isEqualTo("Oslo");

      cluster.advance(Duration.ofMinutes(3));
      assertThat(Rows.find(cluster, CITY.nameOf("1"))).contains(RowBytes.decode(bare));
    }
  }

  @Test
  void versions_are_checked_when_the_type_is_made() {
    assertThatThrownBy(() -> FIRST.withMigration(1, Person.class, Person::city))
        .hasMessageContaining("withVersion");
    assertThatThrownBy(() -> MIGRATED.withVersion(1))
        .hasMessageContaining("above those of the migrations");
  }
}
