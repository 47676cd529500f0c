package io.roster.node.config;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.common.collect.Maps;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import io.roster.core.process.Limits;
import io.roster.net.tls.Certificates;
import io.roster.node.config.internal.StoreUrl;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * Reads options from {@code reference.conf}, a file, the environment and flags. Later sources
 * override earlier ones. Invalid values and unknown keys cause a {@link BadOption}.
 */
public final class OptionsReader {

  /** In the order of {@link NodeOptions#portAt}. */
  private static final List<String> PORT_KEYS =
      List.of(
          "roster.listen.gossip-port",
          "roster.listen.link-port",
          "roster.admin.port",
          "roster.listen.arbiter-port");

  private final Config config;

  private OptionsReader(Config config) {
    this.config = config;
  }

  /**
   * Combines the sources.
   *
   * @param file a HOCON file, or the empty path for none
   * @param flags values by full key
   */
  public static OptionsReader layered(
      Path file, Map<String, String> environment, Map<String, Object> flags) {
    var reference = reference();
    var layers = fromEnvironment(reference, environment).withFallback(fromFile(file, reference));
    for (var flag : flags.entrySet()) {
      layers = layers.withValue(flag.getKey(), ConfigValueFactory.fromAnyRef(flag.getValue()));
    }
    return new OptionsReader(layers.withFallback(reference).resolve());
  }

  /** The default of every key: a string, number, boolean or list. */
  public static Map<String, Object> defaults() {
    var reference = reference();
    return Maps.toMap(keys(reference), reference::getAnyRef);
  }

  /**
   * The values of the four ports for one base port, by key.
   *
   * @param option the name of the base port in an error message
   */
  public static Map<String, Object> ports(String option, int base) {
    if (base < 0 || base > NodeOptions.BASE_PORT_MAX) {
      throw new BadOption(option, "0 (any) to " + NodeOptions.BASE_PORT_MAX, base);
    }
    return Maps.toMap(PORT_KEYS, key -> NodeOptions.portAt(base, PORT_KEYS.indexOf(key)));
  }

  private static Config reference() {
    return ConfigFactory.parseResources(OptionsReader.class.getClassLoader(), "reference.conf")
        .resolve();
  }

  public NodeOptions node() {
    if (text("roster.name").isEmpty()) {
      throw new BadOption("roster.name", "a name for the node (--name)", "nothing");
    }
    var options = parse("roster.name", NodeOptions::loopback).withSecurity(security());
    options = parse("roster.cluster.name", options::withCluster);
    options =
        options.withSeeds(
            list("roster.cluster.seeds", seeds -> seeds.stream().map(HostPort::parse).toList()));
    options = duration("roster.cluster.forget-after", options::withForgetAfter);
    options = list("roster.discovery.srv", options::withSrvNames);
    if (!text("roster.discovery.dns-server").isEmpty()) {
      options = options.withDnsServer(parse("roster.discovery.dns-server", HostPort::parse));
    }
    if (!text("roster.data-dir").isEmpty()) {
      options = options.withDataDirectory(parse("roster.data-dir", Path::of));
    }
    options = options.withModules(list("roster.modules", OptionsReader::jars));
    options = number("roster.weight", options::withWeight);
    options = list("roster.roles", options::withRoles);
    options = duration("roster.stop.drain", options::withDrainTimeout);
    options = duration("roster.stop.rest", options::withStopTimeout);
    options = duration("roster.arbiter.rebuild-after", options::withRebuildAfter);
    options = options.withLimits(number("roster.mailbox-max", Limits.DEFAULT::withMailboxMax));
    options = size("roster.message-max", options::withMessageBytesMax);
    options = number("roster.store-shards", options::withStoreShards);
    return withAddresses(withStore(options));
  }

  private NodeOptions withStore(NodeOptions options) {
    return parse("roster.store", url -> url.isEmpty() ? options : options.withStore(url))
        .withStoreUser(text("roster.store-user"))
        .withStorePassword(textOrFile("roster.store-password"));
  }

  private NodeOptions withAddresses(NodeOptions options) {
    var bind = parse("roster.listen.bind", Advertising::address);
    var adminBind = parse("roster.admin.bind", Advertising::address);
    var withPorts =
        options.withPorts(
            port("roster.listen.gossip-port"),
            port("roster.listen.link-port"),
            port("roster.listen.arbiter-port"));
    // Two steps, so that each error names the right key.
    var advertised =
        parse("roster.listen.advertise", text -> Advertising.apply(withPorts, bind, text));
    return parse(
            "roster.cluster.secret",
            _ ->
                advertised
                    .withAddress(bind, advertised.advertise())
                    .withAdmin(adminBind, port("roster.admin.port")))
        .withAdminToken(textOrFile("roster.admin.token"))
        .withAdminHttpAllowed(read("roster.admin.allow-http", "true or false", config::getBoolean))
        .withPreset(parse("roster.cluster.preset", value -> preset(value, bind)));
  }

  private ClusterSecurity security() {
    var secret = textOrFile("roster.cluster.secret");
    var clientSecret = textOrFile("roster.cluster.client-secret");
    ClusterSecurity security =
        secret.isEmpty() ? ClusterSecurity.DEVELOPMENT : ClusterSecurity.of(new Secret(secret));
    if (!clientSecret.isEmpty()) {
      ClusterSecurity present = security;
      security =
          parse(
              "roster.cluster.client-secret",
              _ -> present.withClientSecret(new Secret(clientSecret)));
    }
    if (read("roster.cluster.unencrypted", "true or false", config::getBoolean)) {
      security = security.withoutEncryption();
    }
    if (!text("roster.cluster.certs").isEmpty()) {
      security =
          security.withCertificates(
              parse("roster.cluster.certs", folder -> Certificates.in(Path.of(folder))));
    }
    if (text("roster.cluster.gossip-key-file").isEmpty()) {
      return security;
    }
    var file = Path.of(text("roster.cluster.gossip-key-file"));
    var _ = GossipKeyFile.read(file);
    return security.withGossipKeyFile(file);
  }

  private static Preset preset(String value, InetAddress bind) {
    return switch (value.toLowerCase(Locale.ROOT)) {
      case "auto" -> bind.isLoopbackAddress() ? Preset.LOOPBACK : Preset.LAN;
      case "loopback" -> Preset.LOOPBACK;
      case "lan" -> Preset.LAN;
      case "wan" -> Preset.WAN;
      default ->
          throw new IllegalArgumentException(
              "expected auto, loopback, lan or wan, got: \"" + value + "\"");
    };
  }

  private static List<Path> jars(List<String> files) {
    var jars = files.stream().map(Path::of).toList();
    jars.forEach(
        jar ->
            checkArgument(Files.isReadable(jar), "expected jars that can be read, got: %s", jar));
    return jars;
  }

  private int port(String key) {
    return number(key, NodeOptions::checkPort);
  }

  private String text(String key) {
    return parse(key, text -> text);
  }

  private <T> T parse(String key, Function<String, T> parser) {
    return read(key, "a string", parser.compose(config::getString));
  }

  private <T> T number(String key, Function<Integer, T> parser) {
    return read(key, "a whole number", parser.compose(config::getInt));
  }

  private <T> T size(String key, Function<Long, T> parser) {
    return read(key, "a size such as 16MiB", parser.compose(config::getBytes));
  }

  private <T> T duration(String key, Function<Duration, T> parser) {
    return read(key, "a duration such as 20s", _ -> parser.apply(config.getDuration(key)));
  }

  private <T> T list(String key, Function<List<String>, T> parser) {
    return read(key, "a list of strings", parser.compose(config::getStringList));
  }

  /** The value of {@code key}, or the first line of the file that {@code key-file} names. */
  private String textOrFile(String key) {
    var value = text(key);
    var file = text(key + "-file");
    if (file.isEmpty()) {
      return value;
    }
    if (!value.isEmpty()) {
      throw new BadOption(key + "-file", "not to be set together with " + key, file);
    }
    try (var lines = Files.lines(Path.of(file))) {
      var line = lines.findFirst().orElse("").trim();
      if (line.isEmpty()) {
        throw new BadOption(key + "-file", "a file whose first line is not empty", file);
      }
      return line;
    } catch (IOException | UncheckedIOException e) {
      throw new BadOption(
          key + "-file",
          "a file that can be read",
          file + " (" + e.getClass().getSimpleName() + ")");
    }
  }

  private <T> T read(String key, String expected, Function<String, T> getter) {
    try {
      return getter.apply(key);
    } catch (BadOption e) {
      throw e;
    } catch (IllegalArgumentException e) {
      throw new BadOption(key, e);
    } catch (ConfigException e) {
      var got = config.hasPath(key) ? config.getValue(key).render() : "nothing";
      throw new BadOption(
          key, expected, key.matches(".*(secret|token|store).*") ? "something else" : got);
    }
  }

  private static Config fromFile(Path file, Config reference) {
    if (file.toString().isEmpty()) {
      return ConfigFactory.empty();
    }
    if (!Files.isReadable(file)) {
      throw new BadOption("--config", "a file that can be read", file);
    }
    Config parsed;
    try {
      parsed = ConfigFactory.parseFile(file.toFile()).resolve();
    } catch (ConfigException e) {
      throw new BadOption(
          "--config", "a HOCON file", StoreUrl.hideIn(String.valueOf(e.getMessage())));
    }
    for (var entry : parsed.entrySet()) {
      if (!reference.hasPathOrNull(entry.getKey())) {
        throw new BadOption(
            entry.getKey(),
            "one of " + String.join(", ", keys(reference)),
            "an unknown key in " + file);
      }
    }
    return parsed;
  }

  private static Config fromEnvironment(Config reference, Map<String, String> environment) {
    var layer = ConfigFactory.empty();
    for (var key : keys(reference)) {
      var value = environment.get(variable(key));
      if (value != null) {
        boolean isList = reference.getValue(key).valueType() == ConfigValueType.LIST;
        Object typed =
            isList ? Splitter.on(',').trimResults().omitEmptyStrings().splitToList(value) : value;
        layer = layer.withValue(key, ConfigValueFactory.fromAnyRef(typed, variable(key)));
      }
    }
    return layer;
  }

  static String variable(String key) {
    return key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  private static List<String> keys(Config reference) {
    return reference.withOnlyPath("roster").entrySet().stream()
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }
}
