package io.roster.node.internal;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CaseFormat;
import io.roster.core.internal.log.Loggers;
import io.roster.net.internal.input.OptionNames;
import io.roster.net.internal.input.Placeholders;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.node.config.Secret;
import io.roster.node.config.internal.SettingValues;
import io.roster.node.config.internal.SettingValues.Given;
import io.roster.worker.RosterModule;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Fills the records of modules from the settings of a node. Typesafe Config binds only beans, and
 * its errors quote values. No message here does, because any setting may be a secret. Not
 * thread-safe.
 */
public final class SettingsReader implements ModuleSetup.Sections {

  private final SettingValues values;

  /** The keys that modules have asked for, by their plain spelling. */
  private final Map<String, String> asked = new HashMap<>();

  public SettingsReader(SettingValues values) {
    this.values = values;
  }

  /** Installs the modules of a node. It logs the warnings even if that fails: they may say why. */
  public static ModuleSetup install(List<RosterModule> modules, SettingValues values) {
    var reader = new SettingsReader(values);
    try {
      return ModuleSetup.of(modules, reader);
    } finally {
      reader.warnings().forEach(it -> Loggers.of(SettingsReader.class).warn("{}", it));
    }
  }

  @Override
  public Optional<Record> read(String section, Class<? extends Record> type) {
    checkArgument(
        section.matches("[A-Za-z][\\w-]*(\\.[\\w-]+)*"),
        "expected the name of a section, such as shop or shop.payments, got: \"%s\"",
        section);
    String path = SettingValues.PREFIX + section;
    var arguments = new ArrayList<Object>();
    var problems = new ArrayList<String>();
    for (RecordComponent component : type.getRecordComponents()) {
      String name = CaseFormat.LOWER_CAMEL.to(CaseFormat.LOWER_HYPHEN, component.getName());
      try {
        arguments.add(argument(path + "." + name, component));
      } catch (IllegalArgumentException e) {
        problems.add(String.valueOf(e.getMessage()));
      }
    }
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(String.join(System.lineSeparator() + "    ", problems));
    }
    return Optional.of(construct(path, type, arguments));
  }

  /**
   * One for each key that no module has read. That is no error, because after a rollback the
   * configuration has the keys of the newer version.
   */
  public List<String> warnings() {
    var known =
        new OptionNames(asked.values().stream().map(SettingsReader::withoutPrefix).toList());
    return values.all().stream()
        .filter(it -> !asked.containsKey(SettingValues.plain(it.key())))
        .map(
            it ->
                "ignoring the setting %s, which no module reads%s"
                    .formatted(
                        it,
                        known.similar(withoutPrefix(it.key())).stream()
                            .findFirst()
                            .map(key -> ". Did you mean " + SettingValues.PREFIX + key + "?")
                            .orElse("")))
        .toList();
  }

  private static String withoutPrefix(String key) {
    return key.substring(SettingValues.PREFIX.length());
  }

  private Object argument(String key, RecordComponent component) {
    if (component.getGenericType() instanceof ParameterizedType optional
        && optional.getRawType() == Optional.class) {
      return value(key, optional.getActualTypeArguments()[0]);
    }
    Type type = component.getGenericType();
    return value(key, type)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "setting %s: expected %s, got: nothing. Set that key, or the variable %s"
                        .formatted(
                            key, SettingType.of(key, type).expected(), OptionNames.variable(key))));
  }

  private Optional<Object> value(String key, Type declared) {
    SettingType type = SettingType.of(key, declared);
    // A template leaves a value empty to set none. But an empty text is a text, or a list.
    boolean mayBeEmpty = declared == String.class || declared instanceof ParameterizedType;
    Optional<Given> given = ask(key).filter(it -> mayBeEmpty || !isBlank(it));
    Optional<Given> file =
        declared == Secret.class ? ask(key + "-file").filter(it -> !isBlank(it)) : Optional.empty();
    if (file.isEmpty()) {
      return given.map(it -> parse(it, type));
    }
    checkArgument(
        given.isEmpty(), "setting %s: expected either it or %s, got: both", file.get(), key);
    return Optional.of(parse(file.get(), SettingType.ofSecretFile(key + "-file")));
  }

  private Optional<Given> ask(String key) {
    asked.put(SettingValues.plain(key), key);
    return values.find(key);
  }

  private static boolean isBlank(Given given) {
    return given.value() instanceof String text && text.isBlank();
  }

  private static Object parse(Given given, SettingType type) {
    try {
      (given.value() instanceof List<?> items ? items : List.of(given.value()))
          .forEach(it -> Placeholders.refuseIn(String.valueOf(it)));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("setting " + given + ": " + e.getMessage(), e);
    }
    try {
      return type.parser().apply(given.value());
    } catch (IllegalArgumentException _) {
      throw new IllegalArgumentException(
          "setting %s: expected %s, got: something else".formatted(given, type.expected()));
    }
  }

  /** The constructor may check the values. Its message is the application's. */
  private Record construct(String path, Class<? extends Record> type, List<Object> arguments) {
    Class<?>[] parameters =
        Stream.of(type.getRecordComponents())
            .map(RecordComponent::getType)
            .toArray(Class<?>[]::new);
    try {
      var constructor = type.getDeclaredConstructor(parameters);
      constructor.setAccessible(true);
      return constructor.newInstance(arguments.toArray());
    } catch (InvocationTargetException e) {
      List<Given> used =
          values.all().stream()
              .filter(
                  it ->
                      asked.getOrDefault(SettingValues.plain(it.key()), "").startsWith(path + "."))
              .toList();
      throw new IllegalArgumentException(
          "%s refuses the settings %s: %s".formatted(type.getSimpleName(), used, e.getCause()), e);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("invariant: a record has its canonical constructor", e);
    }
  }
}
