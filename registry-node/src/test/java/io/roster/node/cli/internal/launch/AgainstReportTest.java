package io.roster.node.cli.internal.launch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.roster.node.admin.Json;
import io.roster.node.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code roster node --check --against}, with jars whose classes have the same names. */
final class AgainstReportTest {

  private static final String SHOP =
      """
      package shop;
      import io.roster.core.server.*;
      import io.roster.worker.*;
      import java.util.*;
      record Item(%s) {}
      record State(List<Item> items) {}
      record Count(ReplyTo<Integer> to) {}
      record Cart() implements Worker<State, Count> {
        static final WorkerType<State, Count, String> TYPE =
            WorkerType.perId("cart", Cart.class, worker -> new Cart());
        public State initialState() { return new State(List.of()); }
        public Next<State> handle(Count count, State state) { return Next.proceed(state); }
      }
      """;

  private static final String MODULE =
      """
      public class Shop implements RosterModule {
        record Limits(int idsMax) {}
        public void install(ModuleContext context) { STATEMENT; }
      }
      """;

  private static final String BEANS =
      """
      record Limits(int idsMax, java.time.Duration idle) {}
      @org.springframework.stereotype.Component
      record Messages(javax.sql.DataSource database) implements RosterModule {
        record Note(String text) {}
        public void install(ModuleContext context) { context.message("note", Note.class); }
      }
      public class Shop {
        @org.springframework.context.annotation.Bean
        WorkerType<State, Count, String> cart(Limits limits) {
          return Cart.TYPE.withIdsMax(limits.idsMax()).withIdleTimeout(limits.idle());
        }
        @org.springframework.context.annotation.Bean
        RosterModule module(WorkerType<State, Count, String> cart, javax.sql.DataSource database)
            throws Exception {
          STATEMENT;
          return context -> context.worker(cart).provide(javax.sql.DataSource.class, database);
        }
        @org.springframework.context.annotation.Bean
        Object server() { throw new IllegalStateException("would open a port"); }
      }
      """;

  private static final String ANNOTATION =
      """
      package org.springframework.%s;
      import java.lang.annotation.*;
      @Retention(RetentionPolicy.RUNTIME) public @interface %s {}
      """;

  private final Path folder;
  private final StringWriter out = new StringWriter();

  AgainstReportTest(@TempDir Path folder) {
    this.folder = folder;
  }

  private static void tool(String name, Object... args) {
    String[] texts = Stream.of(args).map(Object::toString).toArray(String[]::new);
    assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.err, System.err, texts))
        .isZero();
  }

  private static Path pack(Path content) {
    Path jar = Path.of(content + ".jar");
    tool("jar", "--create", "--file", jar, "-C", content, ".");
    return jar;
  }

  private Path jar(String item, String install) throws IOException {
    Path build = Files.createTempDirectory(folder, "build");
    String source = SHOP.formatted(item) + MODULE.replace("STATEMENT", install);
    tool("javac", "-proc:none", "-d", build, Files.writeString(build.resolve("Shop.java"), source));
    return pack(build);
  }

  private Path jar(String item) throws IOException {
    return jar(item, "context.worker(Cart.TYPE)");
  }

  /** Returns the unpacked jar. Its library has only the annotations of Spring. */
  private Path boot(String item, String statement) throws IOException {
    Path build = Files.createTempDirectory(folder, "boot");
    Path classes = Files.createDirectories(build.resolve("BOOT-INF/classes"));
    tool(
        "javac",
        "-proc:none",
        "-d",
        classes,
        Files.writeString(
            build.resolve("Bean.java"), ANNOTATION.formatted("context.annotation", "Bean")),
        Files.writeString(
            build.resolve("Component.java"), ANNOTATION.formatted("stereotype", "Component")),
        Files.writeString(
            build.resolve("Shop.java"),
            SHOP.formatted(item) + BEANS.replace("STATEMENT", statement)));
    moveToLibrary(build, "org");
    return build;
  }

  private static void moveToLibrary(Path boot, String topPackage) throws IOException {
    Path library = Files.createDirectories(boot.resolve("BOOT-INF/lib/" + topPackage));
    Files.move(boot.resolve("BOOT-INF/classes/" + topPackage), library.resolve(topPackage));
    var _ = pack(library);
  }

  private int run(String... args) {
    out.getBuffer().setLength(0);
    return Main.run(new PrintWriter(out), new PrintWriter(out), args);
  }

  private int check(Path old, Path current, String... more) {
    var args = new ArrayList<>(List.of("node", "--check", "--against=" + old));
    args.add("--module=" + current);
    args.addAll(List.of(more));
    return run(args.toArray(String[]::new));
  }

  @Test
  void each_verdict_has_its_exit_code_and_its_rows() throws IOException {
    Path old = jar("String name");

    assertThat(check(old, old)).isZero();
    assertThat(out.toString().lines())
        .containsExactly(
            "worker types: 1, message types: 1, job types: 0, changes: 0", "verdict: safe");

    assertThat(check(old, jar("String title, String note"))).isEqualTo(3);
    assertThat(out.toString().lines())
        .containsExactly(
            "verdict                 in             change",
            "safe only in two steps  state of cart  Item.note: added to an element, so the old build refuses a worker that has a value in it",
            "                                         remedy: first deploy it and leave it empty, and then deploy code that fills it",
            "safe                    state of cart  Item.title: renamed from name",
            "",
            "worker types: 1, message types: 1, job types: 0, changes: 2",
            "verdict: safe only in two steps");

    String raised = "Cart.TYPE.withVersion(2).withMigration(1, State.class, it -> it)";
    assertThat(check(old, jar("String name", "context.worker(" + raised + ")"))).isEqualTo(4);

    assertThat(check(old, jar("long name"), "--json")).isOne();
    var report = Json.read(JsonParser.parseString(out.toString()), AgainstReport.class);
    assertThat(report.verdict()).isEqualTo("breaks stored data");
    assertThat(report.changes())
        .singleElement()
        .returns("Item.name", AgainstReport.Row::where)
        .returns("changed from string to long", AgainstReport.Row::change);
  }

  @Test
  void the_change_of_a_shared_record_is_printed_once() {
    var rows =
        Stream.of("state of cart", "state of order", "message order")
            .map(it -> new AgainstReport.Row("safe", it, "Item.title", "renamed from name", ""))
            .toList();
    var text = new StringWriter();

    new AgainstReport("safe", 0, "worker types: 2", rows, List.of()).print(new PrintWriter(text));

    assertThat(text.toString())
        .containsOnlyOnce("Item.title")
        .contains("state of cart and 2 more", "changes: 3");
  }

  @Test
  void a_spring_boot_jar_gives_its_modules_without_its_other_beans() throws IOException {
    Path unpacked = boot("String name", "");
    moveToLibrary(unpacked, "shop");
    Files.createFile(unpacked.resolve("BOOT-INF/classes/application.properties"));
    Path old = pack(unpacked);

    assertThat(check(old, pack(boot("String name, int count", "")))).as("%s", out).isEqualTo(3);
    assertThat(out.toString()).contains("Item.count", "worker types: 1, message types: 2");
    assertThat(check(jar("String name"), old)).isZero();
    assertThat(out.toString()).containsPattern("safe +message note +added");

    Path twice = pack(boot("String name", "if (cart != null) return cart.withRole(\"a\")"));
    assertThat(check(old, twice)).as("%s", out).isZero();
    assertThat(out.toString()).contains("worker type cart: all but its first registration");

    assertThat(check(old, pack(boot("String name", "database.getConnection()")))).isEqualTo(2);
    assertThat(out.toString())
        .contains("the new build", "shop.Shop.module", "DataSource.getConnection", "stand-ins");
  }

  @Test
  void an_old_build_that_contains_release_7_cannot_keep_a_new_component() throws IOException {
    Path unpacked = boot("String name", "");
    Path codec = Files.createDirectories(unpacked.resolve("BOOT-INF/classes/io/roster/net/codec"));
    Files.createFile(codec.resolve("MessageTypes.class"));
    Path old = pack(unpacked);

    assertThat(check(old, old)).isZero();
    assertThat(check(old, pack(boot("String title", "")))).isEqualTo(3);
    assertThat(out.toString()).contains("first deploy the old types with this release");
  }

  @Test
  void a_module_that_insists_on_its_settings_needs_the_configuration() throws IOException {
    Path jar = jar("", "context.settings(\"shop\", Limits.class).orElseThrow()");
    Path config = Files.writeString(folder.resolve("a.conf"), "roster.settings.shop.ids-max = 5");

    assertThat(check(jar, jar)).isEqualTo(2);
    assertThat(out.toString())
        .contains("the old build", "module shop.Shop failed", "roster.settings.shop.ids-max");
    assertThat(check(jar, jar, "--config=" + config)).isZero();
  }

  @Test
  void bad_input_is_named() throws IOException {
    Path good = jar("");
    Path text = Files.writeString(folder.resolve("text.jar"), "<html>Not Found</html>");
    Path empty = pack(Files.createDirectory(folder.resolve("empty")));

    assertThat(check(folder.resolve("none.jar"), good)).isEqualTo(2);
    assertThat(out.toString()).contains("the old build (--against): expected a jar, got: no file");
    assertThat(run("node", "--check", "--against", "", "--module=" + good)).isEqualTo(2);
    assertThat(out.toString()).contains("got: an empty value");
    assertThat(check(good, text)).isEqualTo(2);
    assertThat(out.toString()).contains("the new build (--module): expected a readable jar");
    assertThat(check(empty, good)).isEqualTo(2);
    assertThat(out.toString()).contains("expected a jar with a public class", empty.toString());
    assertThat(check(jar("", "throw new Error(\"no licence\")"), good)).isEqualTo(2);
    assertThat(out.toString()).contains("the old build", "no licence");
    assertThat(run("node", "--check", "--against=" + good)).isEqualTo(2);
    assertThat(out.toString()).contains("expected the new build in --module");
    assertThat(run("node", "--against=" + good, "--module=" + good)).isEqualTo(2);
    assertThat(out.toString()).contains("expected --check");
  }
}
