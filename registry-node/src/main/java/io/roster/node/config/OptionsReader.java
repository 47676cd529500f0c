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
import io.roster.net.internal.input.Placeholders;
import io.roster.net.internal.input.Quantities;
import io.roster.net.internal.input.Secrets;
import io.roster.net.internal.input.UserValues;
import io.roster.net.tls.Certificates;
import io.roster.node.config.internal.ModulePath;
import io.roster.node.config.internal.Preflight;
import io.roster.node.config.internal.SettingValues;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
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
  private final SettingValues settings;
  private final Preflight preflight;

  private OptionsReader(OptionLayers layers, Preflight preflight) {
    this.config = layers.options();
    this.settings = layers.settings();
    this.preflight = preflight;
  }

  /**
   * Combines the sources.
   *
   * @param file a file in HOCON, JSON, properties or YAML, or the empty path for none
   * @param flags values by full key
   */
  public static OptionsReader layered(
      Path file, Map<String, String> environment, Map<String, Object> flags) {
    return layered(file, environment, flags, Preflight.ofStart());
  }

  /**
   * In a dry run, only a file that cannot be parsed causes an exception.
   *
   * @hidden Internal: only Roster calls it.
   */
  public static OptionsReader layered(
      Path file, Map<String, String> environment, Map<String, Object> flags, Preflight preflight) {
    return new OptionsReader(OptionLayers.merge(file, environment, flags, preflight), preflight);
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
    var options = preflight.option(this::named).orElseGet(() -> NodeOptions.loopback("unnamed"));
    options = options.withSecurity(security()).withSettings(settings);
    for (UnaryOperator<NodeOptions> step : steps()) {
      options = apply(step, options);
    }
    return expose(this::withHttp, expose(this::withAddresses, options));
  }

  private NodeOptions named() {
    if (text("roster.name").isEmpty()) {
      throw new BadOption("roster.name", "a name for the node (--name)", "nothing");
    }
    return parse("roster.name", NodeOptions::loopback);
  }

  /** Each reads an option that depends on no other. */
  private List<UnaryOperator<NodeOptions>> steps() {
    return List.of(
        it -> parse("roster.cluster.name", it::withCluster),
        it ->
            it.withSeeds(
                words(
                    "roster.cluster.seeds", seeds -> seeds.stream().map(HostPort::parse).toList())),
        it -> duration("roster.cluster.forget-after", it::withForgetAfter),
        it -> words("roster.discovery.srv", it::withSrvNames),
        it ->
            text("roster.discovery.dns-server").isEmpty()
                ? it
                : it.withDnsServer(parse("roster.discovery.dns-server", HostPort::parse)),
        it ->
            text("roster.data-dir").isEmpty() ? it : path("roster.data-dir", it::withDataDirectory),
        it -> it.withModules(list("roster.modules", this::jars)),
        it -> parse("roster.app-version", it::withAppVersion),
        it -> number("roster.weight", it::withWeight),
        it -> it.withRoles(roles()),
        it -> duration("roster.stop.drain", it::withDrainTimeout),
        it -> duration("roster.stop.rest", it::withStopTimeout),
        it -> duration("roster.arbiter.rebuild-after", it::withRebuildAfter),
        it -> it.withSetAside(isTrue("roster.cluster.set-aside")),
        it -> it.withLocksOnEverySide(isTrue("roster.cluster.locks-on-every-side")),
        it -> it.withLimits(number("roster.mailbox-max", Limits.DEFAULT::withMailboxMax)),
        it -> size("roster.message-max", it::withMessageBytesMax),
        it -> number("roster.store-shards", it::withStoreShards),
        it -> duration("roster.store-timeout", it::withStoreTimeout),
        it -> number("roster.store-connections", it::withStoreConnections),
        it -> wordArray("roster.cluster.client-owns", it::withClientOwns),
        it ->
            isDefault("roster.quorum.voters")
                ? it
                : wordArray("roster.quorum.voters", it::withQuorum),
        it -> duration("roster.quorum.longest-lease", it::withLongestLease),
        this::withStore,
        this::withStorePassword,
        it ->
            it.withPorts(
                port("roster.listen.gossip-port"),
                port("roster.listen.link-port"),
                port("roster.listen.arbiter-port")),
        it -> token("roster.admin.token", it::withAdminToken),
        it -> token("roster.admin.metrics-token", it::withMetricsToken),
        it -> it.withAdminHttpAllowed(isTrue("roster.admin.allow-http")));
  }

  private boolean isDefault(String key) {
    return config.getValue(key).origin().equals(reference().getValue(key).origin());
  }

  /** A dry run goes on without an invalid option. */
  private <T> T apply(UnaryOperator<T> step, T present) {
    return preflight.option(() -> step.apply(present)).orElse(present);
  }

  /** An address outside loopback needs secrets and certificates. A dry run tells of both. */
  private NodeOptions expose(UnaryOperator<NodeOptions> step, NodeOptions options) {
    return preflight
        .option(() -> step.apply(options))
        .orElseGet(() -> apply(step, options.withSecurity(withStandInSecret(options.security()))));
  }

  private static ClusterSecurity withStandInSecret(ClusterSecurity it) {
    var secret = new Secret("x".repeat(Secret.CHARACTERS_MIN));
    return ClusterSecurity.of(secret)
        .withEncryption(it.certificates(), it.unencrypted(), it.gossipKeyFile());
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
    return read(
            "roster.store",
            "a URL",
            _ -> url.isEmpty() ? options : options.withStore(Placeholders.refuseIn(url)))
        .withStoreUser(text("roster.store-user"));
  }

  private NodeOptions withStorePassword(NodeOptions options) {
    String key = "roster.store-password";
    return isInFile(key, exactText(key))
        ? path(key + "-file", options::withStorePasswordFile)
        : options.withStorePassword(textOrFile(key));
  }

  private NodeOptions withAddresses(NodeOptions options) {
    var bind = parse("roster.listen.bind", Advertising::address);
    var adminBind = parse("roster.admin.bind", Advertising::address);
    var withPreset =
        apply(
            it -> it.withPreset(parse("roster.cluster.preset", value -> preset(value, bind))),
            options);
    // Two steps, so that each error names the right key.
    var advertised =
        parse(
            "roster.listen.advertise",
            text -> Advertising.apply(withPreset, bind, text, preflight));
    return read(
        "roster.cluster.secret",
        "a string",
        _ ->
            advertised
                .withAddress(bind, advertised.advertise())
                .withAdmin(adminBind, port("roster.admin.port")));
  }

  /** A dry run replaces an unusable secret or certificate, or the addresses would miss it too. */
  private ClusterSecurity security() {
    var secret =
        preflight.option(this::secret).orElseGet(() -> withStandInSecret(ClusterSecurity.DEFAULT));
    var second = withSecret(secret, "roster.cluster.second-secret", secret::withSecondSecret);
    var client = withSecret(second, "roster.cluster.client-secret", second::withClientSecret);
    var secrets =
        withSecret(client, "roster.cluster.second-client-secret", client::withSecondClientSecret);
    var encrypted =
        preflight.option(() -> withEncryption(secrets)).orElseGet(secrets::withoutEncryption);
    return apply(this::withGossipKeyFile, encrypted);
  }

  private ClusterSecurity secret() {
    var secret = textOrFile("roster.cluster.secret");
    return secret.isEmpty() ? ClusterSecurity.DEFAULT : ClusterSecurity.of(new Secret(secret));
  }

  private ClusterSecurity withSecret(
      ClusterSecurity present, String key, Function<Secret, ClusterSecurity> setter) {
    return apply(
        _ -> {
          var secret = textOrFile(key);
          return secret.isEmpty()
              ? present
              : read(key, "a string", _ -> setter.apply(new Secret(secret)));
        },
        present);
  }

  private ClusterSecurity withEncryption(ClusterSecurity security) {
    var allowed = isTrue("roster.cluster.unencrypted") ? security.withoutEncryption() : security;
    return text("roster.cluster.certs").isEmpty()
        ? allowed
        : allowed.withCertificates(path("roster.cluster.certs", Certificates::in));
  }

  private ClusterSecurity withGossipKeyFile(ClusterSecurity security) {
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

  private List<Path> jars(List<String> values) {
    return values.stream()
        .flatMap(
            it ->
                preflight
                    .option(() -> read("roster.modules", "a path", _ -> readable(it)))
                    .stream())
        .toList();
  }

  private static Path readable(String text) {
    Path value = UserValues.path(text);
    for (Path jar : ModulePath.of(value).entries()) {
      checkArgument(Files.isReadable(jar), "expected jars that can be read, got: %s", jar);
    }
    return value;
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
  private NodeOptions token(String key, Function<String, NodeOptions> setter) {
    return read(key, "a string", _ -> setter.apply(textOrFile(key, exactText(key).trim())));
  }

  private String textOrFile(String key, String value) {
    return isInFile(key, value)
        ? path(key + "-file", path -> Secrets.in(key + "-file", path))
        : read(key, "a string", _ -> Secrets.of(key, value));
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
