package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.worker.RosterModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
