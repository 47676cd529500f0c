package io.roster.node.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Throwables;
import io.roster.net.internal.input.Secrets;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.node.LogLines;
import io.roster.node.config.NodeOptions;
import io.roster.node.config.OptionsReader;
import io.roster.node.config.Secret;
import io.roster.worker.RosterModule;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsReaderTest {

  record Shop(int cartMax, String code, List<Duration> retries, Optional<Boolean> open) {}

  record Old(int cartMax) {
    Old {
      if (cartMax < 1) {
        throw new IllegalArgumentException("cartMax must be positive");
      }
    }
  }

  record Login(Secret key) {}

  record Kinds(
      Optional<Long> count,
      Optional<Double> share,
      Optional<BigDecimal> price,
      Optional<DayOfWeek> day,
      Optional<Path> folder,
      Optional<URI> url,
      Optional<Boolean> open,
      Optional<Duration> timeout,
      Optional<List<Integer>> sizes,
      Optional<String> text) {}

  record Unsupported(Optional<Thread> thread) {}

  @TempDir private Path folder;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          yaml       | roster:~  settings.shop:~    cart-max: @~    code: 007~    retries: [1s, 1m]
          conf       | roster.settings.shop {~  code = 007~  cartMax = @~  retries = [1s, 1m] }
          json       | {"roster": {"settings": {"shop": {~"code": "007",~"cart_max": "@", "retries": "1s,1m"}}}}
          properties | roster.settings.shop.code=007~~roster.settings.shop.cart-max=@~roster.settings.shop.retries[0]=1s~roster.settings.shop.retries[1]=1m
          """)
  void every_format_gives_the_same_record_or_the_line_of_a_wrong_value(String type, String lines)
      throws IOException {
    var retries = List.of(Duration.ofSeconds(1), Duration.ofMinutes(1));

    assertThat(read(file(type, lines.replace("@", "3")), Shop.class))
        .isEqualTo(new Shop(3, "007", retries, Optional.empty()));
    assertRefused(
        () -> read(file(type, lines.replace("@", "hunter2")), Shop.class),
        "setting roster.settings.shop.cart",
        "node." + type + ", line 3): expected a whole number");
  }

  @Test
  void a_wrong_value_in_an_included_file_has_the_line_of_that_file() throws IOException {
    Files.writeString(folder.resolve("shop.conf"), "\nroster.settings.shop.cart-max = hunter2");

    assertRefused(
        () -> read(file("conf", "include \"shop.conf\""), Old.class), "shop.conf, line 2)");
  }

  @Test
  void a_variable_overrides_the_file_and_a_flag_overrides_both() throws IOException {
    Path file = Files.writeString(folder.resolve("node.conf"), "roster.settings.shop.cartMax = 1");
    var variables = Map.of("ROSTER_NAME", "a", "ROSTER_SETTINGS_SHOP_CART_MAX", "2");
    Map<String, Object> flags = Map.of("roster.settings.shop.cart-max", 3);

    assertThat(read(OptionsReader.layered(file, variables, Map.of()).node(), Old.class))
        .isEqualTo(new Old(2));
    assertThat(read(OptionsReader.layered(file, variables, flags).node(), Old.class))
        .isEqualTo(new Old(3));
  }

  @Test
  void all_missing_values_are_listed_with_their_keys_and_variables() {
    assertRefused(
        () -> read(with("cart-max", " "), Shop.class),
        "roster.settings.shop.cart-max: expected a whole number",
        "ROSTER_SETTINGS_SHOP_CART_MAX",
        "roster.settings.shop.code: expected a text, got: nothing",
        "roster.settings.shop.retries: expected a list");
  }

  @Test
  void an_older_version_starts_with_the_keys_of_a_newer_one_and_a_typo_gets_a_warning()
      throws IOException {
    NodeOptions options =
        file(
            "yaml",
            "roster.settings:~  shop.cart-max: 3~  shop.cart-mxa: hunter2~  mail.host: ${UNSET}");

    try (var log = new LogLines(SettingsReader.class)) {
      assertThat(read(options, Old.class)).isEqualTo(new Old(3));
      assertThat(log.all())
          .noneMatch(it -> it.contains("hunter2"))
          .satisfiesExactly(
              it ->
                  assertThat(it)
                      .contains("WARN", "shop.cart-mxa", "node.yaml, line 3")
                      .endsWith("Did you mean roster.settings.shop.cart-max?"),
              it -> assertThat(it).contains("mail.host").endsWith("which no module reads"));
    }
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          count   | 5_000_000_000 | 5000000000 | 100.000
          share   | 0.25          | 0.25       | 1e999
          price   | 1.50          | 1.50       | 1,50
          day     | friday        | FRIDAY     | hunter2
          folder  | data          | data       | $hunter2/x
          url     | https://a/b   | https://a/b | //ada:hunter2@a
          open    | off           | false      | hunter2
          timeout | 1m30s         | PT1M30S    | hunter2
          sizes   | 1, 2          | [1, 2]     | 1, hunter2
          text    | a, b          | a, b       | hunter2${UNSET}
          """)
  void each_type_is_parsed_and_no_error_quotes_the_value(
      String key, String text, String value, String wrong) {
    assertThat(read(with(key, text), Kinds.class).toString())
        .contains(key + "=Optional[" + value + "]");
    assertRefused(() -> read(with(key, wrong), Kinds.class), "roster.settings.shop." + key);
  }

  @ParameterizedTest
  @CsvSource({"text = [hunter2]", "sizes = [{a = hunter2}]", "sizes = [null]", "sizes = [[1]]"})
  void a_value_of_another_shape_is_refused(String line) {
    assertRefused(
        () -> read(file("conf", "roster.settings.shop." + line), Kinds.class), "line 1): expected");
  }

  @Test
  void a_text_keeps_the_quotes_of_a_properties_file_and_logs_a_warning() throws IOException {
    NodeOptions options = file("properties", "roster.settings.shop.text=\"hunter2\"");

    try (var log = new LogLines(Secrets.class)) {
      assertThat(read(options, Kinds.class).text()).contains("\"hunter2\"");
      assertThat(log.all()).singleElement().asString().contains("quotes").doesNotContain("hunter2");
    }
  }

  @Test
  void a_secret_is_given_or_in_a_file_and_is_never_printed() throws IOException {
    String file = Files.writeString(folder.resolve("key"), "hunter2\n").toString();

    for (NodeOptions options : List.of(with("key", "hunter2"), with("key-file", file))) {
      Login login = read(options, Login.class);
      assertThat(login.key().text()).isEqualTo("hunter2");
      assertThat(login + " " + options.settings().all()).doesNotContain("hunter2");
    }
    assertRefused(() -> read(with("key-file", "hunter2"), Login.class), "a readable file");
    assertRefused(
        () -> read(with("key-file", file).withSetting("shop.key", "hunter2"), Login.class), "both");
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          conf | roster.settings.shop {~a = 1~b = 2~key = hunter2@x } | line 4: an error at or after a setting
          yaml | roster.settings.shop:~ a: 1~ b: 2~ key: *hunter2     | line 4: an error at or after a setting
          conf | include "keys.conf"                                  | keys.conf, line 1
          conf | roster.settings.shop.key = ${NOT_SET}                | NOT_SET
          yaml | roster.settings.shop:~ key: hunter2~ key: hunter2    | shop.key is set twice
          conf | roster.settings.shop { aB = hunter2, a-b = hunter2 } | one spelling of the key
          yaml | shop.key: hunter2                                    | go under roster.settings
          yaml | roster.setting.shop.key: hunter2                     | go under roster.settings
          """)
  void an_unclear_file_is_refused_without_its_values(String type, String lines, String message)
      throws IOException {
    Files.writeString(folder.resolve("keys.conf"), "roster.settings.shop.key = hunter2@x");

    assertRefused(() -> file(type, lines), message);
  }

  @Test
  void the_refusal_of_a_constructor_comes_with_the_places_of_its_values() {
    assertRefused(
        () -> read(file("conf", "roster.settings.shop.cart-max = 0"), Old.class),
        "cartMax must be positive",
        "node.conf, line 1");
  }

  @Test
  void an_unsupported_type_is_refused_even_without_a_value() {
    assertRefused(
        () -> read(NodeOptions.loopback("a"), Unsupported.class),
        "shop.thread",
        "java.lang.Thread");
  }

  @Test
  void modules_may_share_a_record_but_not_for_two_sections() {
    var values = with("cart-max", "3").withSetting("other.cart-max", "4").settings();
    RosterModule shop = context -> context.settings("shop", Old.class);
    RosterModule other = context -> context.settings("other", Old.class);

    assertThat(SettingsReader.install(List.of(shop, shop), values).provided())
        .containsEntry(Old.class, new Old(3));
    assertRefused(() -> SettingsReader.install(List.of(shop, other), values), "shop and other");
  }

  @Test
  void a_client_needs_no_settings() {
    RosterModule shop = context -> assertThat(context.settings("shop", Old.class)).isEmpty();

    assertThat(ModuleSetup.of(List.of(shop)).provided()).isEmpty();
  }

  private static void assertRefused(ThrowingCallable reading, String... parts) {
    assertThatThrownBy(reading)
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(parts)
        .satisfies(e -> assertThat(Throwables.getStackTraceAsString(e)).doesNotContain("hunter2"));
  }

  private static NodeOptions with(String key, String value) {
    return NodeOptions.loopback("a").withSetting("shop." + key, value);
  }

  private NodeOptions file(String type, String lines) throws IOException {
    Path file = Files.writeString(folder.resolve("node." + type), lines.replace('~', '\n'));
    return OptionsReader.layered(file, Map.of("ROSTER_NAME", "a"), Map.of()).node();
  }

  private static <T extends Record> T read(NodeOptions options, Class<T> type) {
    RosterModule module = context -> context.settings("shop", type);
    var provided = SettingsReader.install(List.of(module), options.settings()).provided();
    return type.cast(Objects.requireNonNull(provided.get(type)));
  }
}
