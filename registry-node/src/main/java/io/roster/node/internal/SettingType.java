package io.roster.node.internal;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.common.primitives.Primitives;
import io.roster.net.internal.input.Quantities;
import io.roster.net.internal.input.Secrets;
import io.roster.net.internal.input.UserValues;
import io.roster.node.config.Secret;
import io.roster.node.config.internal.SettingValues;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Turns the text of a setting into a value, with the parsers of the node's own options.
 *
 * @param expected describes a valid text
 * @param parser gets a string or a list of strings. Its exceptions may quote them
 */
record SettingType(String expected, Function<Object, Object> parser) {

  private static final String WHOLE = "a whole number such as 100000 or 100_000";
  private static final String DECIMAL = "a number such as 0.25";

  /** {@code key} is for warnings. */
  static SettingType of(String key, Type type) {
    if (type instanceof ParameterizedType list
        && list.getRawType() == List.class
        && list.getActualTypeArguments()[0] instanceof Class<?> element) {
      SettingType item = of(key, element);
      return new SettingType(
          "a list in which each item is " + item.expected,
          value -> items(value).stream().map(item.parser).toList());
    }
    if (type instanceof Class<?> plain && plain.isEnum()) {
      List<?> constants = List.of(plain.getEnumConstants());
      List<String> names = constants.stream().map(it -> ((Enum<?>) it).name()).toList();
      return ofText("one of " + names, text -> constants.get(indexOf(text, names)));
    }
    SettingType found =
        type instanceof Class<?> plain ? scalars(key).get(Primitives.wrap(plain)) : null;
    if (found == null) {
      throw new IllegalArgumentException(
          "setting %s: expected a component of a type that ModuleContext.settings lists, got: %s"
              .formatted(key, type.getTypeName()));
    }
    return found;
  }

  static SettingType ofSecretFile(String key) {
    return ofText(
        "the path of a readable file whose first line is the secret",
        text -> new Secret(Secrets.in(key, UserValues.path(text))));
  }

  private static Map<Class<?>, SettingType> scalars(String key) {
    return Map.of(
        String.class, ofText("a text", text -> Secrets.of(key, text)),
        Secret.class, ofText("a secret", text -> new Secret(Secrets.of(key, text))),
        Integer.class, ofText(WHOLE + ", in the range of an int", Quantities::wholeInt),
        Long.class, ofText(WHOLE, Quantities::wholeNumber),
        Double.class, ofText(DECIMAL, SettingType::finite),
        BigDecimal.class, ofText(DECIMAL, text -> new BigDecimal(UserValues.text(text))),
        Boolean.class, ofText("true or false", UserValues::isTrue),
        Duration.class, ofText("a duration such as 20s", text -> Quantities.duration(key, text)),
        Path.class, ofText("a path without a variable", UserValues::path),
        URI.class, ofText("an address such as https://example.com", SettingType::address));
  }

  private static SettingType ofText(String expected, Function<String, Object> parser) {
    return new SettingType(
        expected,
        value -> {
          checkArgument(value instanceof String);
          return parser.apply((String) value);
        });
  }

  /** A list, or a text with commas. */
  private static List<?> items(Object value) {
    return switch (value) {
      case List<?> list -> list;
      case String text -> UserValues.items(Splitter.on(',').splitToList(text));
      default -> throw new IllegalArgumentException("no list");
    };
  }

  private static int indexOf(String text, List<String> names) {
    String name = UserValues.text(text);
    int index =
        names.contains(name)
            ? names.indexOf(name)
            : names.stream().map(SettingValues::plain).toList().indexOf(SettingValues.plain(name));
    checkArgument(index >= 0);
    return index;
  }

  private static double finite(String text) {
    double number = new BigDecimal(UserValues.text(text)).doubleValue();
    checkArgument(Double.isFinite(number));
    return number;
  }

  private static URI address(String text) {
    URI address = URI.create(UserValues.text(text));
    checkArgument(address.isAbsolute());
    return address;
  }
}
