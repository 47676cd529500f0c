package io.roster.node.config;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.common.base.Suppliers;
import com.google.common.collect.Maps;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValueType;
import io.roster.core.internal.log.Loggers;
import io.roster.core.process.Limits;
import io.roster.net.internal.input.Quantities;
import io.roster.net.internal.input.Secrets;
import io.roster.net.internal.input.UserValues;
import io.roster.net.tls.Certificates;
import io.roster.node.config.internal.ModulePath;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Reads options from {@code reference.conf}, a file, the environment and flags. Later sources
 * override earlier ones. Invalid values and unknown keys cause a {@link BadOption}.
 */
public final class OptionsReader {

  private static final Supplier<Config> REFERENCE =
      Suppliers.memoize(
          () ->
              ConfigFactory.parseResources(OptionsReader.class.getClassLoader(), "reference.conf")
                  .resolve());

  /** In the order of {@link NodeOptions#portAt}. */
  private static final List<String> PORT_KEYS =
      List.of(
          "roster.listen.gossip-port",
          "roster.listen.link-port",
          "roster.admin.port",
          "roster.listen.arbiter-port");

  private static final Logger LOG = Loggers.of(OptionsReader.class);

  private final Config config;

  private OptionsReader(Config config) {
    this.config = config;
  }

  /**
   * Combines the sources.
   *
   * @param file a file in HOCON, JSON, properties or YAML, or the empty path for none
   * @param flags values by full key
   */
  public static OptionsReader layered(
      Path file, Map<String, String> environment, Map<String, Object> flags) {
    return new OptionsReader(OptionLayers.merge(file, environment, flags));
  }

  /** The default of every key: a string, number, boolean or list. */
  public static Map<String, Object> defaults() {
    var reference = reference();
    var keys = reference.withOnlyPath("roster").entrySet().stream().map(Map.Entry::getKey);
    return Maps.toMap(keys.sorted().toList(), reference::getAnyRef);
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

  static Config reference() {
    return REFERENCE.get();
  }

  public NodeOptions node() {
    if (text("roster.name").isEmpty()) {
      throw new BadOption("roster.name", "a name for the node (--name)", "nothing");
    }
    var options = parse("roster.name", NodeOptions::loopback).withSecurity(security());
    options = parse("roster.cluster.name", options::withCluster);
    options =
        options.withSeeds(
            words("roster.cluster.seeds", seeds -> seeds.stream().map(HostPort::parse).toList()));
    options = duration("roster.cluster.forget-after", options::withForgetAfter);
    options = words("roster.discovery.srv", options::withSrvNames);
    if (!text("roster.discovery.dns-server").isEmpty()) {
      options = options.withDnsServer(parse("roster.discovery.dns-server", HostPort::parse));
    }
    if (!text("roster.data-dir").isEmpty()) {
      options = options.withDataDirectory(path("roster.data-dir", folder -> folder));
    }
    options = options.withModules(list("roster.modules", OptionsReader::jars));
    options = number("roster.weight", options::withWeight);
    options = options.withRoles(roles());
    options = duration("roster.stop.drain", options::withDrainTimeout);
    options = duration("roster.stop.rest", options::withStopTimeout);
    options = duration("roster.arbiter.rebuild-after", options::withRebuildAfter);
    options = options.withSetAside(isTrue("roster.cluster.set-aside"));
    options = options.withLimits(number("roster.mailbox-max", Limits.DEFAULT::withMailboxMax));
    options = size("roster.message-max", options::withMessageBytesMax);
    options = number("roster.store-shards", options::withStoreShards);
    options = duration("roster.store-timeout", options::withStoreTimeout);
    options = number("roster.store-connections", options::withStoreConnections);
    options = wordArray("roster.cluster.client-owns", options::withClientOwns);
    options = wordArray("roster.quorum.voters", options::withQuorum);
    options = duration("roster.quorum.longest-lease", options::withLongestLease);
    return withHttp(withAddresses(withStore(options)));
  }

  private NodeOptions withHttp(NodeOptions options) {
    var bind = parse("roster.http.bind", Advertising::address);
    boolean allowsPlain = isTrue("roster.http.allow-plain");
    int port = number("roster.http.port", it -> it == -1 ? -1 : NodeOptions.checkPort(it));
    if (port == -1) {
      return options;
    }
    String key = "roster.http.tokens-file";
    if (text(key).isEmpty()) {
      throw new BadOption(
          key, "a file from 'roster token' (--http-tokens-file) for the HTTP port", "nothing");
    }
    Path tokens = path(key, file -> file);
    return parse("roster.http.bind", _ -> options.withHttp(bind, port, tokens))
        .withHttpPlainAllowed(allowsPlain);
  }

  private NodeOptions withStore(NodeOptions options) {
    String url = UserValues.unquoted(exactText("roster.store"));
    var withUser =
        read("roster.store", "a URL", _ -> url.isEmpty() ? options : options.withStore(url))
            .withStoreUser(text("roster.store-user"));
    String key = "roster.store-password";
    return isInFile(key, exactText(key))
        ? path(key + "-file", withUser::withStorePasswordFile)
        : withUser.withStorePassword(Secrets.of(key, exactText(key)));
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
    return read(
            "roster.cluster.secret",
            "a string",
            _ ->
                advertised
                    .withAddress(bind, advertised.advertise())
                    .withAdmin(adminBind, port("roster.admin.port")))
        .withAdminToken(token())
        .withAdminHttpAllowed(isTrue("roster.admin.allow-http"))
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
          read(
              "roster.cluster.client-secret",
              "a string",
              _ -> present.withClientSecret(new Secret(clientSecret)));
    }
    if (isTrue("roster.cluster.unencrypted")) {
      security = security.withoutEncryption();
    }
    if (!text("roster.cluster.certs").isEmpty()) {
      security = security.withCertificates(path("roster.cluster.certs", Certificates::in));
    }
    if (text("roster.cluster.gossip-key-file").isEmpty()) {
      return security;
    }
    var file = path("roster.cluster.gossip-key-file", path -> path);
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
    var jars = files.stream().map(UserValues::path).toList();
    jars.stream()
        .flatMap(value -> ModulePath.of(value).entries().stream())
        .forEach(
            jar ->
                checkArgument(
                    Files.isReadable(jar), "expected jars that can be read, got: %s", jar));
    return jars;
  }

  private int port(String key) {
    return number(key, NodeOptions::checkPort);
  }

  private String text(String key) {
    return parse(key, text -> text);
  }

  private String exactText(String key) {
    return read(key, "a string", config::getString);
  }

  private <T> T parse(String key, Function<String, T> parser) {
    return read(key, "a string", _ -> parser.apply(UserValues.text(config.getString(key))));
  }

  private <T> T path(String key, Function<Path, T> parser) {
    return read(key, "a path", _ -> parser.apply(UserValues.path(config.getString(key))));
  }

  private boolean isTrue(String key) {
    return read(key, "true or false", _ -> UserValues.isTrue(config.getString(key)));
  }

  private <T> T number(String key, Function<Integer, T> parser) {
    return read(
        key, "a whole number", _ -> parser.apply(Quantities.wholeInt(config.getString(key))));
  }

  private <T> T size(String key, Function<Long, T> parser) {
    return read(
        key, "a size such as 16MiB", _ -> parser.apply(Quantities.bytes(config.getString(key))));
  }

  private <T> T duration(String key, Function<Duration, T> parser) {
    return read(
        key,
        "a duration such as 20s",
        _ -> parser.apply(Quantities.duration(key, config.getString(key))));
  }

  /** A list, or a string with commas. */
  private <T> T list(String key, Function<List<String>, T> parser) {
    return read(
        key,
        "a list of strings",
        _ ->
            parser.apply(
                UserValues.items(
                    isList(key)
                        ? config.getStringList(key)
                        : Splitter.on(',').splitToList(config.getString(key)))));
  }

  private boolean isList(String key) {
    return config.getValue(key).valueType() == ConfigValueType.LIST;
  }

  /** A list in which spaces also separate items. */
  private <T> T words(String key, Function<List<String>, T> parser) {
    return list(key, items -> parser.apply(UserValues.words(String.join(",", items))));
  }

  private <T> T wordArray(String key, Function<String[], T> parser) {
    return words(key, words -> parser.apply(words.toArray(String[]::new)));
  }

  /** An item of a list is one role, because a role can have spaces. */
  private List<String> roles() {
    String key = "roster.roles";
    List<String> roles = isList(key) ? list(key, items -> items) : words(key, words -> words);
    roles.stream()
        .filter(role -> UserValues.words(role).size() > 1)
        .forEach(role -> LOG.warn("option {}: \"{}\" is one role, not several", key, role));
    return roles;
  }

  /** The value of {@code key}, or the first line of the file that {@code key-file} names. */
  private String textOrFile(String key) {
    return textOrFile(key, exactText(key));
  }

  /** An HTTP header cannot keep the spaces around a token. */
  private String token() {
    return textOrFile("roster.admin.token", exactText("roster.admin.token").trim());
  }

  private String textOrFile(String key, String value) {
    return isInFile(key, value)
        ? path(key + "-file", path -> Secrets.in(key + "-file", path))
        : Secrets.of(key, value);
  }

  private boolean isInFile(String key, String value) {
    var file = text(key + "-file");
    if (!file.isEmpty() && !value.isEmpty()) {
      throw new BadOption(key + "-file", "not to be set together with " + key, file);
    }
    return !file.isEmpty();
  }

  private <T> T read(String key, String expected, Function<String, T> getter) {
    try {
      return getter.apply(key);
    } catch (BadOption e) {
      throw e;
    } catch (IllegalArgumentException e) {
      throw new BadOption(key, e);
    } catch (ConfigException e) {
      var got =
          config.hasPath(key)
              ? config.getValue(key).render(ConfigRenderOptions.concise())
              : "nothing";
      throw new BadOption(
          key, expected, key.matches(".*(secret|token|store).*") ? "something else" : got);
    }
  }
}
