package io.roster.node.config;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;
import io.roster.node.config.AddressChoice.Candidate;
import java.net.InetAddress;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressChoiceTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          one address | lo=127.0.0.1 e0=fe80::1 e0=10.0.0.1 | '' | '' | 10.0.0.1
          only IPv6 | lo=::1 e0=fe80::1 e0=fd00::1 | '' | '' | fd00::1
          only a bridge | docker0=172.17.0.1 | '' | '' | 172.17.0.1
          only link-local IPv4 | e0=169.254.0.1 | '' | '' | 169.254.0.1
          both families | e0=fd00::1 e0=10.0.0.1 | '' | '' | 10.0.0.1
          seeds of both families | e0=fd00::1 e0=10.0.0.1 | '' | fd00::1 10.0.0.1 | 10.0.0.1
          IPv6 seeds | e0=10.0.0.1 e0=fd00::1 | fd00::2 | fd00::1 | fd00::1
          Docker | br-0123456789ab=172.18.0.1 docker0=172.17.0.1 br0=10.0.0.1 | '' | '' | 10.0.0.1
          Docker and IPv6 | docker0=172.17.0.1 e0=fd00::1 | '' | '' | fd00::1
          seeds in containers | e0=10.0.0.1 docker0=172.17.0.1 | 172.17.0.2 | 172.17.0.1 | 172.17.0.1
          seeds on loopback | docker0=172.17.0.1 e0=10.0.0.1 lo=127.0.0.1 | 127.0.0.1 | 127.0.0.1 | 10.0.0.1
          two networks | e1=10.1.0.1 e0=10.0.0.1 | 10.0.0.2 | 10.0.0.1 | 10.0.0.1
          itself a seed | e0=10.0.0.1 e0=10.0.0.9 | 10.0.0.9 10.0.0.2 | 10.0.0.1 10.0.0.9 | 10.0.0.9
          an interface is down | down=10.1.0.1 e0=10.0.0.1 | '' | '' | 10.0.0.1
          a local DNS cache | dns=169.254.20.10 e0=10.0.0.1 | '' | '' | 10.0.0.1
          """)
  void one_address_is_the_best(
      String unused, String machine, String seeds, String sources, String expected) {
    var choice = choose(machine, seeds, sources);

    assertThat(choice.chosen().address()).isEqualTo(InetAddress.ofLiteral(expected));
    assertThat(choice.alternatives()).isEmpty();
  }

  @Test
  void a_tie_goes_to_the_first_ipv4_address_of_the_machine() {
    var choice = choose("e1=10.1.0.1 docker0=172.17.0.1 e0=10.0.0.1", "", "");

    assertThat(choice.chosen()).hasToString("10.1.0.1 (e1)");
    assertThat(choice.alternatives()).singleElement().hasToString("10.0.0.1 (e0)");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          docker0=172.17.0.1 e1=10.1.0.1 e0=10.0.0.1 | several: 10.1.0.1 (e1), 10.0.0.1 (e0)
          e0=fd00::1 e1=fd01::1 | several: fd00::1 (e0), fd01::1 (e1)
          lo=127.0.0.1 lo=::1 e0=fe80::1 | only loopback and link-local addresses
          """)
  void otherwise_the_refusal_lists_the_candidates(String machine, String message) {
    assertThatThrownBy(() -> choose(machine, "", ""))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageEndingWith(message);
  }

  @Test
  void a_bridge_that_reaches_no_seed_is_refused() {
    assertThatThrownBy(() -> choose("docker0=172.17.0.1", "10.0.0.2", ""))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageEndingWith("no route leads to a seed from 172.17.0.1 (docker0)");
  }

  private static AddressChoice choose(String machine, String seeds, String sources) {
    var candidates =
        words(machine)
            .map(Splitter.on('=')::splitToList)
            .map(
                it ->
                    new Candidate(
                        it.get(0), InetAddress.ofLiteral(it.get(1)), !it.contains("down")));
    return AddressChoice.of(candidates.toList(), addresses(seeds), addresses(sources));
  }

  private static Set<InetAddress> addresses(String text) {
    return words(text).map(InetAddress::ofLiteral).collect(toSet());
  }

  private static Stream<String> words(String text) {
    return Splitter.on(' ').omitEmptyStrings().splitToStream(text);
  }
}
