package io.roster.node.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.input.UserBytes;
import io.roster.net.internal.input.UserText;
import io.roster.node.config.internal.StoreUrl;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;

/** The file of {@code --config}: HOCON, JSON, properties or YAML. */
final class ConfigFile {

  private static final Logger LOG = Loggers.of(ConfigFile.class);
  private static final int BYTES_MAX = 1 << 20;
  private static final Pattern LIKE_YAML = Pattern.compile("(?m)^roster:\\h*(#.*)?$(?!\\s*\\{)");
  private static final Pattern LIKE_COMMENT = Pattern.compile("\\s#");
  private static final Pattern INCLUDE = Pattern.compile("(?m)^([^#\\n]*[{,])?\\s*include\\s");
  private static final Pattern SECRET = Pattern.compile("(?i)secret|token|password");
  private static final Pattern SETTINGS = Pattern.compile("(?i)^[^#]*\\bsettings\\b");

  /** Problems that quote a key or a variable, but no value. */
  private static final Pattern HARMLESS =
      Pattern.compile("is set twice$|Could not resolve substitution|^expected a plain value");

  private static final Pattern INDEXED = Pattern.compile("(.*?)(?:\\[(\\d{1,9})]|\\.(\\d{1,9}))");

  private final Path file;
  private final byte[] bytes;
  private final String text;

  private ConfigFile(Path file, byte[] bytes) {
    this.file = file;
    this.bytes = bytes;
    this.text = UserText.decode(bytes, file.toString()).replaceAll("\r(?!\n)", "\n");
  }

  /**
   * The values in a file, by the dotted names that it uses. Each knows its file and line. A null is
   * no value.
   *
   * @param environment for the placeholders of YAML
   */
  static Map<String, ConfigValue> read(Path file, Map<String, String> environment) {
    try {
      return new ConfigFile(file, UserBytes.read(file, BYTES_MAX)).values(environment);
    } catch (IOException e) {
      throw new BadOption(
          "--config", "a file that can be read", file + " (" + e.getClass().getSimpleName() + ")");
    } catch (IllegalArgumentException e) {
      throw new BadOption("--config", e);
    }
  }

  private Map<String, ConfigValue> values(Map<String, String> environment) throws IOException {
    if (hasExtension("properties")) {
      return properties();
    }
    // A pipe has no extension, so the manual promises to recognize YAML without one.
    if (hasExtension("ya?ml")
        || (LIKE_YAML.matcher(text).find() && !text.stripLeading().startsWith("{"))) {
      return YamlOptions.read(
          text, environment, this::at, (line, problem) -> malformed("YAML", line, problem));
    }
    try {
      var values = new TreeMap<String, ConfigValue>();
      flatten("", hoconOrJson().resolve().root(), values);
      return values;
    } catch (ConfigException e) {
      var origin = e.origin();
      String problem = String.valueOf(e.getMessage());
      if (problem.matches("(?s).*Key '\\d+\\w*' may not.*")) {
        problem = "a comma ends a value, so write numbers without one";
      }
      String source = origin == null ? null : origin.filename();
      if (source != null && !source.equals(file.toString()) && !HARMLESS.matcher(problem).find()) {
        throw new IllegalArgumentException(
            "expected a valid included file, got: an error in %s, line %s"
                .formatted(source, Objects.requireNonNull(origin).lineNumber()));
      }
      throw malformed(
          hasExtension("json") ? "strict JSON" : "HOCON",
          origin == null ? 0 : origin.lineNumber(),
          problem.replaceFirst(Pattern.quote(file + ": ") + "\\d+: ", ""));
    }
  }

  private boolean hasExtension(String pattern) {
    return file.toString().toLowerCase(Locale.ROOT).matches(".*\\." + pattern);
  }

  /** Collects {@code seeds[0]} and {@code seeds[1]} in a list, as Spring does. */
  private Map<String, ConfigValue> properties() throws IOException {
    var properties = new Properties();
    properties.load(new StringReader(text));
    var values = new TreeMap<String, ConfigValue>();
    Map<String, Integer> lines = linesOfProperties();
    var lists = new TreeMap<String, TreeMap<Integer, String>>();
    for (String name : properties.stringPropertyNames()) {
      if (LIKE_COMMENT.matcher(properties.getProperty(name)).find()) {
        LOG.warn(
            "option {}: a properties file has no comments after a value; the whole text is the value",
            name);
      }
      var item = INDEXED.matcher(name);
      if (item.matches()) {
        int index = Integer.parseInt(item.group(item.group(2) == null ? 3 : 2));
        lists
            .computeIfAbsent(item.group(1), _ -> new TreeMap<>())
            .put(index, properties.getProperty(name));
      } else {
        values.put(name, at(lines.getOrDefault(name, -1), properties.getProperty(name)));
      }
    }
    lists.forEach(
        (name, items) -> put(values, name, at(lines.getOrDefault(name, -1), items.values())));
    return values;
  }

  /** {@link Properties} tells no lines. This finds the last of each key that has no escapes. */
  private Map<String, Integer> linesOfProperties() {
    var lines = new HashMap<String, Integer>();
    int number = 0;
    for (String line : text.lines().toList()) {
      String key = line.stripLeading().split("[\\s=:]", 2)[0];
      var item = INDEXED.matcher(key);
      lines.put(item.matches() ? item.group(1) : key, ++number);
    }
    return lines;
  }

  private ConfigValue at(int line, Object value) {
    return ConfigValueFactory.fromAnyRef(value)
        .withOrigin(ConfigOriginFactory.newSimple(file.toString()).withLineNumber(line));
  }

  /** The library finds included files only if it reads the file itself, which it does as UTF-8. */
  private Config hoconOrJson() {
    var options =
        ConfigParseOptions.defaults()
            .setSyntax(hasExtension("json") ? ConfigSyntax.JSON : ConfigSyntax.CONF);
    if (Files.isRegularFile(file)) {
      if (new String(bytes, UTF_8).endsWith(text)) {
        return ConfigFactory.parseFile(file.toFile(), options);
      }
      if (INCLUDE.matcher(text).find()) {
        throw new IllegalArgumentException(
            "expected UTF-8 with LF or CRLF in a file that includes others, got: " + file);
      }
    }
    return ConfigFactory.parseString(text, options.setOriginDescription(file.toString()));
  }

  private void flatten(String prefix, ConfigObject section, Map<String, ConfigValue> values) {
    section.forEach(
        (name, value) -> {
          if (value instanceof ConfigObject inner) {
            flatten(prefix + name + ".", inner, values);
          } else if (value.valueType() != ConfigValueType.NULL) {
            put(values, prefix + name, value);
          }
        });
  }

  private void put(Map<String, ConfigValue> values, String name, ConfigValue value) {
    if (values.put(name, value) != null) {
      throw new IllegalArgumentException(
          "expected %s once in %s, got: twice".formatted(name, file));
    }
  }

  /** Parsers quote their input, and some report an error only in the next line. */
  private IllegalArgumentException malformed(String format, int line, String problem) {
    List<String> near = text.lines().limit(Math.max(line, 0)).skip(Math.max(line - 2, 0)).toList();
    boolean isNearSecret =
        near.stream().anyMatch(it -> SECRET.matcher(it.replaceFirst("(?i).*-file\\b", "")).find());
    // Only a module knows which of its settings are secrets.
    boolean isAfterSettings =
        !HARMLESS.matcher(problem).find()
            && text.lines().limit(Math.max(line, 0)).anyMatch(SETTINGS.asPredicate());
    return new IllegalArgumentException(
        "expected a %s file, got: %s%s: %s"
            .formatted(
                format,
                file,
                line > 0 ? ", line " + line : "",
                isNearSecret || isAfterSettings
                    ? "an error at or after a "
                        + (isNearSecret ? "secret" : "setting")
                        + ", so it is not quoted here. Put values with"
                        + " punctuation in double quotes, and check the indentation"
                    : StoreUrl.hideIn(problem)));
  }
}
