package io.roster.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdvertisingTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "192.0.2.7, 192.0.2.7:7001, 192.0.2.7:7101",
    "192.0.2.7:30001, 192.0.2.7:30001, 192.0.2.7:30101",
    "::ffff:192.0.2.7, 192.0.2.7:7001, 192.0.2.7:7101",
    "2001:DB8:0::07, [2001:db8::7]:7001, [2001:db8::7]:7101",
    "2001:db8::7:8001, [2001:db8::7:8001]:7001, [2001:db8::7:8001]:7101",
    "[2001:db8::7], [2001:db8::7]:7001, [2001:db8::7]:7101",
    "[2001:db8::7%1]:6001, [2001:db8::7]:6001, [2001:db8::7]:6101",
  })
  void a_published_port_shifts_all_ports(String text, String gossip, String link) {
    var options = read(text, 7001);

    assertThat(HostPort.of(options.advertised(options.gossipPort()))).hasToString(gossip);
    assertThat(HostPort.of(options.advertised(options.linkPort()))).hasToString(link);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "::, 7001, expected an address that others can dial",
    "ff02::1, 7001, expected an address that others can dial",
    "fe80::1%1, 7001, got: the link-local address",
    "192.0.2.7:x, 7001, 'expected HOST, HOST:PORT or [IPV6]:PORT'",
    ":8001, 7001, 'expected HOST, HOST:PORT or [IPV6]:PORT'",
    "192.0.2.7:0, 7001, expected a published port from 1",
    "192.0.2.7:65500, 7001, 'got: [65500, 65600, 65800]'",
    "192.0.2.7:8001, 0, expected fixed ports",
  })
  void an_address_that_peers_cannot_dial_is_refused(String text, int gossipPort, String message) {
    assertThatThrownBy(() -> read(text, gossipPort))
        .isInstanceOf(BadOption.class)
        .hasMessageContainingAll("roster.listen.advertise", message);
  }

  private static NodeOptions read(String advertise, int gossipPort) {
    Map<String, Object> flags =
        Map.of(
            "roster.name", "a",
            "roster.listen.advertise", advertise,
            "roster.listen.gossip-port", gossipPort);
    return OptionsReader.layered(Path.of(""), Map.of(), flags).node();
  }
}
