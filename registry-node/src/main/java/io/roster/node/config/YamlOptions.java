package io.roster.node.config;

import com.typesafe.config.ConfigValue;
import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads options from YAML as a Spring application has them: nested or dotted keys, and {@code
 * ${VARIABLE}} or {@code ${VARIABLE:default}}. It constructs no objects, so a value such as {@code
 * no}, {@code 010} or {@code 100.000} keeps its text. So does the placeholder of an unset variable,
 * which {@link OptionsReader} refuses unless another source overrides it.
 */
final class YamlOptions {

  /** Also ends an alias that refers to itself. */
  private static final int DEPTH_MAX = 8;

  private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(\\w+)(?::-?([^{}]*))?}");

  private final Map<String, String> environment;
  private final BiFunction<Integer, Object, ConfigValue> located;
  private final BiFunction<Integer, String, RuntimeException> errors;
  private final Map<String, ConfigValue> values = new LinkedHashMap<>();

  private YamlOptions(
      Map<String, String> environment,
      BiFunction<Integer, Object, ConfigValue> located,
      BiFunction<Integer, String, RuntimeException> errors) {
    this.located = located;
    this.environment = environment;
    this.errors = errors;
  }

  /**
   * Strings and lists of strings, by dotted key.
   *
   * @param located gives a value its line
   * @param errors gets the line of a problem, or 0 if that is unknown
   */
  static Map<String, ConfigValue> read(
      String text,
      Map<String, String> environment,
      BiFunction<Integer, Object, ConfigValue> located,
      BiFunction<Integer, String, RuntimeException> errors) {
    var options = new YamlOptions(environment, located, errors);
    try {
      for (Node document : new Yaml().composeAll(new StringReader(withPlainSpaces(text)))) {
        if (document instanceof MappingNode section) {
          options.addAll("", section, 0);
        } else if (!document.getTag().equals(Tag.NULL)) {
          throw options.malformed(document, "expected lines of KEY: VALUE");
        }
      }
    } catch (MarkedYAMLException e) {
      throw errors.apply(e.getProblemMark().getLine() + 1, String.valueOf(e.getProblem()));
    } catch (YAMLException e) {
      throw errors.apply(0, String.valueOf(e.getMessage()));
    }
    return options.values;
  }

  /** Text from a web page has no-break spaces in its indentation and after its keys. */
  private static String withPlainSpaces(String text) {
    return text.replaceAll("(?m)(?:^|\\G)( *)\u00A0", "$1 ")
        .replaceAll("(?m)^( *(?:-|[\\w.-]+:))\u00A0", "$1 ");
  }

  private void addAll(String prefix, MappingNode section, int depth) {
    if (depth > DEPTH_MAX) {
      throw malformed(section, "expected at most " + DEPTH_MAX + " levels");
    }
    for (var entry : section.getValue()) {
      String key = prefix + text(entry.getKeyNode());
      Node node = entry.getValueNode();
      if (node instanceof MappingNode inner) {
        addAll(key + ".", inner, depth + 1);
      } else if (!node.getTag().equals(Tag.NULL) && values.put(key, value(node)) != null) {
        throw malformed(entry.getKeyNode(), key + " is set twice");
      }
    }
  }

  private ConfigValue value(Node node) {
    return located.apply(
        node.getStartMark().getLine() + 1,
        node instanceof SequenceNode list
            ? list.getValue().stream().map(this::text).toList()
            : text(node));
  }

  private String text(Node node) {
    if (!(node instanceof ScalarNode scalar)) {
      throw malformed(node, "expected a plain value; put one with \": \" or [ ] in quotes");
    }
    if (!scalar.getTag().startsWith(Tag.PREFIX)) {
      throw malformed(node, "expected quotes around a value that begins with !");
    }
    return PLACEHOLDER
        .matcher(scalar.getValue())
        .replaceAll(
            found -> {
              String value = environment.getOrDefault(found.group(1), found.group(2));
              return Matcher.quoteReplacement(value == null ? found.group() : value);
            });
  }

  private RuntimeException malformed(Node at, String problem) {
    return errors.apply(at.getStartMark().getLine() + 1, problem);
  }
}
