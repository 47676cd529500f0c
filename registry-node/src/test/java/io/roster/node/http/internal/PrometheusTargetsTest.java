package io.roster.node.http.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.net.wire.RegistryReply;
import io.roster.node.http.internal.HttpFailure.Code;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PrometheusTargetsTest {
  private static final Pid OWNER = new Pid(new NodeId(new NodeName("a"), 1), 1);

  private final TreeMap<String, Map<String, String>> names = new TreeMap<>();
  private final List<String> unusable = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "10.0.0.7:8080, 10.0.0.7:8080",
    "' shop_web_1:65535 ', shop_web_1:65535",
    "[::1]:80, [::1]:80",
    "http://web.example, web.example:80",
    "HTTPS://web.example/, web.example:443",
    "https://[2001:db8::7]:8443/api?x=1, [2001:db8::7]:8443"
  })
  void the_target_is_the_host_and_port_of_the_address(String address, String target) {
    assertThat(ScrapeTarget.of("n", Map.of("address", address)).orElseThrow().targets())
        .containsExactly(target);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "web",
        ":80",
        "web:0",
        "web:65536",
        "web:99999999999",
        "web:80/path",
        "::1:80",
        "[:::]:80",
        "a b:80",
        "a:1,b:2",
        "grpc://web:80",
        "http://user:secret@web:80"
      })
  void a_bad_address_costs_only_its_own_name(String address) {
    names.put("a", Map.of("address", address));
    names.put("b", Map.of());
    names.put("c", Map.of("address", "c:1"));

    assertThat(collect(_ -> {})).flatMap(ScrapeTarget::targets).containsExactly("c:1");
    assertThat(unusable).containsExactly("a");
  }

  @ParameterizedTest
  @CsvSource({"zone, zone", "app.io/tier, app_io_tier", "2nd, _2nd", "größe, gr__e", "_x, _x"})
  void a_key_becomes_a_valid_label(String key, String label) {
    assertThat(labels(Map.of(key, "é\"\n"))).containsEntry(label, "é\"\n").hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "__address__", "..scheme..", "_-param_x", "ééx", "__meta_roster_name"})
  void metadata_sets_no_label_that_begins_with_two_underscores(String key) {
    assertThat(labels(Map.of(key, "x")))
        .isEqualTo(Map.of("address", "h:1", "__meta_roster_name", "n"));
  }

  @Test
  void of_keys_with_one_label_the_unchanged_one_wins_or_else_the_first() {
    assertThat(labels(Map.of("a.b", "dot", "a_b", "own"))).containsEntry("a_b", "own");
    assertThat(labels(Map.of("a.b", "dot", "a-b", "dash"))).containsEntry("a_b", "dash");
  }

  @Test
  void a_list_that_does_not_fit_is_refused_instead_of_cut() {
    for (String name : List.of("a", "b", "c")) {
      names.put(name, Map.of("address", "h:1", "x", "x".repeat(PrometheusRoute.BYTES_MAX / 3)));
    }
    HttpFailure full = Code.OVERLOADED.because("full");

    assertThatThrownBy(() -> collect(_ -> {})).hasMessageContaining("use longer prefixes");
    assertThatThrownBy(
            () ->
                collect(
                    _ -> {
                      throw full;
                    }))
        .isSameAs(full);
  }

  private List<ScrapeTarget> collect(LongConsumer reserve) {
    return PrometheusRoute.collect(this::pageAfter, reserve, unusable::add);
  }

  private List<RegistryReply.Entry> pageAfter(String after) {
    return names.tailMap(after, false).entrySet().stream()
        .limit(2)
        .map(it -> new RegistryReply.Entry(it.getKey(), OWNER, it.getValue()))
        .toList();
  }

  private static Map<String, String> labels(Map<String, String> metadata) {
    var all = new HashMap<>(metadata);
    all.put("address", "h:1");
    return ScrapeTarget.of("n", all).orElseThrow().labels();
  }
}
