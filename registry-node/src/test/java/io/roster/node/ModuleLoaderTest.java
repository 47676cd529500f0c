package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.node.config.NodeOptions;
import io.roster.node.config.internal.ModulePath;
import io.roster.node.internal.ModuleLoader;
import io.roster.worker.RosterModule;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ModuleLoaderTest {

  private static final String MODULE =
      "%s implements io.roster.worker.RosterModule {"
          + " public void install(io.roster.worker.ModuleContext context) {} %s }";

  private final Path folder;

  ModuleLoaderTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private Path jarOf(String source) throws IOException {
    var file = Files.writeString(folder.resolve("Shop.java"), "package shop; " + source);
    var classes = folder.resolve("classes").toString();
    var jar = folder.resolve("shop.jar");
    run("javac", "-proc:none", "-d", classes, file.toString());
    run("jar", "--create", "--file", jar.toString(), "-C", classes, ".");
    return jar;
  }

  /** A jar with the class {@code name}, compiled against {@code Api.jar}. */
  private Path jarOf(String name, String source, boolean isListed) throws IOException {
    var file = Files.writeString(folder.resolve(name + ".java"), source);
    var classes = folder.resolve(name);
    var jar = folder.resolve(name + ".jar");
    var path =
        System.getProperty("java.class.path") + File.pathSeparator + folder.resolve("Api.jar");
    run("javac", "-proc:none", "-cp", path, "-d", classes.toString(), file.toString());
    if (isListed) {
      var services = Files.createDirectories(classes.resolve("META-INF/services"));
      Files.writeString(services.resolve(RosterModule.class.getName()), name);
    }
    run("jar", "--create", "--file", jar.toString(), "-C", classes.toString(), ".");
    return jar;
  }

  private Path api() throws IOException {
    return jarOf("Api", MODULE.formatted("public class Api", ""), false);
  }

  private static Path joined(Path first, Object second) {
    return Path.of(first + File.pathSeparator + second);
  }

  private static void run(String tool, String... args) {
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, args))
        .isZero();
  }

  @Test
  void a_jar_needs_no_service_file() throws IOException {
    var jar = jarOf(MODULE.formatted("public class Shop", "public record Item() {}"));

    assertThat(ModuleLoader.fromJars(List.of(jar)))
        .map(RosterModule::name)
        .containsExactly("shop.Shop");
  }

  @Test
  void the_context_loader_of_a_node_finds_the_classes_and_resources_of_all_jars() throws Exception {
    var shop =
        Files.move(jarOf(MODULE.formatted("public class Shop", "")), folder.resolve("first.jar"));
    var other = jarOf(MODULE.formatted("public class Shop", "public record Item() {}"));
    var jars = ModuleLoader.loadersOf(ModuleLoader.fromJars(List.of(shop, other)));

    var loader = Objects.requireNonNull(ModulesClassLoader.of(getClass().getClassLoader(), jars));

    assertThat(loader.loadClass("shop.Shop").getClassLoader()).isSameAs(jars.get(0));
    assertThat(loader.loadClass("shop.Shop$Item").getClassLoader()).isSameAs(jars.get(1));
    assertThat(loader.getResource("shop/Shop$Item.class")).isNotNull();
    assertThat(Collections.list(loader.getResources("shop/Shop.class"))).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void joined_jars_see_each_other_and_each_gives_its_modules_once(boolean isListed)
      throws IOException {
    var api = api();
    var server = jarOf("Server", "public class Server extends Api {}", isListed);

    for (var value : List.of(joined(server, api), joined(api, joined(server, api)))) {
      assertThat(ModuleLoader.fromJars(List.of(value)))
          .map(RosterModule::name)
          .containsExactlyInAnyOrder("Server", "Api");
    }
  }

  @Test
  void a_folder_gives_libraries_of_which_each_module_has_its_own_copy() throws IOException {
    var api = api();
    var server = jarOf("Server", "public class Server extends Api {}", false);
    var lib = Files.createDirectory(folder.resolve("my lib"));
    Files.move(api, lib.resolve("api.jar"));

    var modules = ModuleLoader.fromJars(List.of(joined(server, lib), joined(server, lib + "/*")));

    assertThat(modules).map(RosterModule::name).containsExactly("Server", "Server");
    assertThat(modules).map(module -> module.getClass().getSuperclass()).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({
    "extends Api,'',false",
    "extends Api,'',true",
    "'',Object api = new Api();,false",
    "'',Object api = new Api();,true",
    "'',static Object api = new Api();,false",
    "'',public String name() { return new Api().name(); },false"
  })
  void separate_modules_stay_apart_and_the_failure_tells_the_remedy(
      String parent, String body, boolean isListed) throws IOException {
    var api = api();
    var server = jarOf("Server", MODULE.formatted("public class Server " + parent, body), isListed);
    var builder = RosterNode.builder(NodeOptions.loopback("a").withModules(List.of(api, server)));

    assertThatThrownBy(() -> builder.withModulesFound().start().close())
        .isInstanceOf(Exception.class)
        .hasMessageContainingAll("Api", "--module server.jar:api.jar");
  }

  @Test
  void an_existing_jar_may_have_the_separator_in_its_name() throws IOException {
    var jar = Files.move(api(), joined(folder.resolve("a"), "b.jar"));

    assertThat(ModuleLoader.fromJars(List.of(jar))).hasSize(1);
  }

  @Test
  void a_missing_library_is_refused_by_name() throws IOException {
    var value = joined(api(), "gone.jar");

    assertThatThrownBy(() -> ModuleLoader.fromJars(List.of(value)))
        .hasMessageContaining("got: gone.jar");
    assertThatThrownBy(() -> ModulePath.requireJars(value)).hasMessageContaining("got: gone.jar");
  }

  @Test
  void a_jar_without_a_usable_module_is_refused() throws IOException {
    var jar = jarOf(MODULE.formatted("class Shop", ""));

    assertThatThrownBy(() -> ModuleLoader.fromJars(List.of(jar)))
        .hasMessageContainingAll("a public class that implements RosterModule", "shop.jar");
  }

  @Test
  void a_failing_constructor_is_reported_with_its_cause() throws IOException {
    var jar =
        jarOf(
            MODULE.formatted(
                "public class Shop", "public Shop() { throw new Error(\"no database\"); }"));

    assertThatThrownBy(() -> ModuleLoader.fromJars(List.of(jar)))
        .hasMessageContainingAll("shop.Shop", "no database");
  }
}
