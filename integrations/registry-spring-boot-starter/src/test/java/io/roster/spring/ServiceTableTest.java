package io.roster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.net.client.NameEntry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.ServiceInstance;

class ServiceTableTest {

  private static final Pid OWNER = new Pid(new NodeId(new NodeName("n"), 1), 1);
  private static final NameEntry A = entry("web/a", Map.of("address", "a:1"));
  private static final NameEntry B = entry("web/b", Map.of("address", "b:1"));

  private long seconds;
  private final ServiceTable table =
      new ServiceTable(Duration.ofSeconds(15), () -> TimeUnit.SECONDS.toNanos(seconds), () -> {});

  @Test
  void a_missing_instance_stays_for_one_time_to_live_after_a_reconnect() {
    table.onSnapshot(List.of(A, B));
    table.onOutdated();
    assertThat(hostsAt(100)).containsExactly("a", "b");

    table.onSnapshot(List.of());
    table.onRegistered(B);

    assertThat(hostsAt(114)).containsExactly("a", "b");
    assertThat(hostsAt(115)).containsExactly("b");
  }

  @Test
  void a_second_outage_neither_uses_up_nor_restarts_that_time() {
    table.onSnapshot(List.of(A));
    reconnect();
    seconds = 10;

    table.onOutdated();
    assertThat(hostsAt(100)).containsExactly("a");
    table.onSnapshot(List.of());

    assertThat(hostsAt(104)).containsExactly("a");
    assertThat(hostsAt(105)).isEmpty();
  }

  @Test
  void a_withdrawal_or_a_status_applies_at_once_also_after_a_reconnect() {
    table.onSnapshot(List.of(A, B));
    reconnect(A);

    table.onUnregistered(A.name());
    table.onRegistered(entry("web/b", Map.of("address", "b:1", "status", "OUT_OF_SERVICE")));

    assertThat(table.services()).isEmpty();
  }

  @Test
  void after_a_long_outage_the_last_instance_stays_until_any_returns() {
    unregisterAllAfterAnOutage(100);
    assertThat(hostsAt(101)).containsExactly("b");

    table.onRegistered(A);

    assertThat(hostsAt(101)).containsExactly("a");
  }

  @ParameterizedTest
  @CsvSource({"129, 143, 1", "129, 144, 0", "130, 130, 0"})
  void that_ends_two_times_to_live_after_the_outage_and_lasts_for_one(
      long unregisteredAt, long readAt, int instances) {
    unregisterAllAfterAnOutage(unregisteredAt);

    assertThat(hostsAt(readAt)).hasSize(instances);
  }

  @Test
  void the_version_changes_only_with_the_instances() {
    table.onSnapshot(List.of(A, B));
    long before = table.version();

    reconnect(A);
    assertThat(table.version()).isEqualTo(before);
    seconds = 15;
    assertThat(table.version()).isGreaterThan(before);
  }

  @ParameterizedTest
  @CsvSource({
    "web/1, 10.0.0.7:80, false, 1 http://10.0.0.7:80",
    "web/eu/1, [::1]:443, true, eu/1 https://[::1]:443",
    "WEB/1, https://a:443/, false, 1 https://a:443",
    "web, web_1:80, false, web http://web_1:80"
  })
  void a_name_from_another_program_is_an_instance(
      String path, String address, String secure, String expected) {
    table.onSnapshot(
        List.of(entry(path, Map.of("address", address, "secure", secure, "status", "fine"))));

    assertThat(table.instances("web"))
        .map(one -> one.getInstanceId() + " " + one.getUri())
        .containsExactly(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "a", "a:0", "a:65536", "a:99999999999", "a b:1", "u@a:1", "a/x:1", "[:]:1"})
  void an_invalid_address_hides_only_its_instance(String address) {
    table.onSnapshot(List.of(A));

    reconnect(entry("web/a", Map.of("address", address)), B);

    assertThat(hostsAt(0)).containsExactly("b");
  }

  private void unregisterAllAfterAnOutage(long second) {
    table.onSnapshot(List.of(A, B));
    table.onOutdated();
    seconds = 100;
    table.onSnapshot(List.of(A, B));
    seconds = second;
    table.onUnregistered(A.name());
    table.onUnregistered(B.name());
  }

  private void reconnect(NameEntry... names) {
    table.onOutdated();
    table.onSnapshot(List.of(names));
  }

  private List<String> hostsAt(long second) {
    seconds = second;
    return table.instances("web").stream().map(ServiceInstance::getHost).toList();
  }

  private static NameEntry entry(String path, Map<String, String> metadata) {
    return new NameEntry("services/" + path, OWNER, metadata);
  }
}
