package io.roster.testkit.drill.workers;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.testkit.drill.internal.workers.RelayedUrl;
import java.util.EnumSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoreChoiceTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      value = {
        "postgres|[fill]",
        "memory|[kill-all, store-kill, store-failover, store-cut]",
        "jdbc:sqlite:a.db|[store-kill, store-failover, store-cut, fill]",
        "jdbc:postgresql://localhost/a?password=hunter2|[store-kill, store-failover, fill]",
        "jdbc:postgresql://a,b/c|[split, link, store-kill, store-failover, store-cut, fill]",
        "jdbc:postgresql://a/b?sslmode=verify-full|[split, link, store-kill, store-failover, store-cut, fill]",
        "jdbc:postgresql://a/b?user=c&host=d|[split, link, store-kill, store-failover, store-cut, fill]",
      })
  void the_default_faults_omit_those_that_the_store_does_not_allow(String store, String omitted) {
    var choice = new StoreChoice(store);

    assertThat(EnumSet.complementOf(EnumSet.copyOf(choice.possibleFaults()))).hasToString(omitted);
    assertThat(choice.toString()).doesNotContain("hunter2");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "jdbc:postgresql://localhost/a?user=b, jdbc:postgresql://relay:5432/a?user=b",
    "jdbc:postgresql://[::1]:6000/a, jdbc:postgresql://relay:6000/a",
  })
  void a_relay_replaces_only_the_host(String url, String relayed) {
    assertThat(RelayedUrl.parse(url).map(it -> it.through("relay"))).contains(relayed);
  }
}
