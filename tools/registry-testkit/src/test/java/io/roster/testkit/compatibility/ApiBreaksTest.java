package io.roster.testkit.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each row has two versions of the members of a public interface, so its types are public. */
class ApiBreaksTest {

  @ParameterizedTest(name = "{0} -> {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          sealed interface T {} record A() implements T {} | sealed interface T {} record A() implements T {} record B() implements T {} | variant Api$B
          interface T {}                       | sealed interface T {} record A() implements T {}        | variant Api$A
          sealed interface T {} record A() implements T {} | interface T {} record A() implements T {}   | variant Api$A
          record T(int a) {}                   | record T(int a, int b) { public T(int a) { this(a, 0); } } | component b
          record T(int a, int b) {}            | record T(int b, int a) {}                               | component b
          enum T { A }                         | enum T { A, B }                                         | constant B
          enum T { A, B }                      | enum T { A }                                            | FIELD_REMOVED
          interface T {}                       | interface T { void m(); }                               | METHOD_ADDED_TO_INTERFACE
          @interface T {}                      | @interface T { int m(); }                               | METHOD_ABSTRACT_ADDED
          interface T {}                       | interface T extends Runnable {}                         | inherits the abstract run()
          abstract class T {}                  | abstract class T implements Runnable {}                 | METHOD_ABSTRACT_ADDED
          interface T { default void m() {} }  | interface T { void m(); }                               | METHOD_NOW_ABSTRACT
          abstract class T {}                  | abstract class T { public abstract void m(); }          | METHOD_ABSTRACT_ADDED
          class T {}                           | class U {}                                              | CLASS_REMOVED
          class T {}                           | final class T {}                                        | CLASS_NOW_NOT_EXTENDABLE
          class T implements Cloneable {}      | class T {}                                              | INTERFACE_REMOVED
          class T {}                           | class T { public T(int a) {} }                          | CONSTRUCTOR_REMOVED
          class T { protected T(int a) {} }    | class T { protected T(long a) {} }                      | CONSTRUCTOR_REMOVED
          class T { public void m() {} }       | class T {}                                              | METHOD_REMOVED
          class T { protected void m() {} }    | class T {}                                              | METHOD_REMOVED
          class T { public void m() {} }       | class T { void m() {} }                                 | METHOD_LESS_ACCESSIBLE
          class T { public int a; }            | class T { int a; }                                      | FIELD_LESS_ACCESSIBLE
          interface T { void m(int a); }       | interface T { void m(long a); }                         | METHOD_REMOVED
          interface T { int m(); }             | interface T { long m(); }                               | METHOD_RETURN_TYPE_CHANGED
          interface T { void m(); }            | interface T { void m() throws Exception; }              | METHOD_NOW_THROWS
          interface T { Class<Long> m(); }     | interface T { Class<String> m(); }                      | GENERICS_CHANGED
          interface T { void m(Class<Long> a); } | interface T { void m(Class<String> a); }              | GENERICS_CHANGED
          interface T<A> {}                    | interface T<A, B> {}                                    | GENERIC_TEMPLATE_CHANGED
          """)
  void a_change_that_breaks_a_program_is_found(
      String before, String after, String reason, @TempDir Path folder) throws IOException {
    assertThat(breaks(folder, "shop", before, after))
        .anySatisfy(line -> assertThat(line).startsWith("shop.Api$T:").contains(reason));
  }

  @ParameterizedTest(name = "{0} -> {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          interface T { void m(); }            | interface T { void m(); default void n() {} static void o() {} }
          interface T {} class U implements T {} | interface T { default void m() {} } class U implements T {}
          interface T { void m(); }            | interface T { default void m() {} }
          @interface T {}                      | @interface T { int m() default 1; }
          interface T { void run(); }          | interface T extends Runnable { void run(); }
          class T {}                           | class T implements Runnable { public void run() {} }
          class T { Class<Long> m(Class<Long> a) { return a; } } | class T { Class<?> m(Class<?> a) { return a; } }
          interface T { void m(); }            | interface T { @Deprecated void m(); }
          class T {}                           | class T { public int a; public void m() {} } interface U { void m(); }
          final class T { T(int a) {} }        | final class T { T(int a, int b) {} }
          class T { T(int a) {} }              | class T { T(int a, int b) {} }
          class T { int a; void m() {} private T(int b) {} public T() {} } | class T {}
          class T { interface U { enum V { A } } } | class T { interface U { enum V { A, B } void m(); } }
          record T(int a) {}                   | record T(int a) { public T() { this(0); } public int b() { return a; } }
          enum T { A }                         | enum T { A { @Override public String toString() { return ""; } } }
          """)
  void an_addition_or_a_hidden_change_is_no_break(String before, String after, @TempDir Path folder)
      throws IOException {
    assertThat(breaks(folder, "shop", before, after)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"shop.internal", "shop.internal.store", "shop.wire"})
  void internal_and_wire_packages_may_change(String name, @TempDir Path folder) throws IOException {
    assertThat(breaks(folder, name, "enum T { A }", "enum T { B }")).isEmpty();
  }

  @Test
  void a_protobuf_message_may_gain_a_field_but_not_lose_one(@TempDir Path folder)
      throws IOException {
    var breaks =
        breaks(
            folder,
            "io.roster.proto.names",
            "enum BodyCase { A } interface OrBuilder { int getA(); }",
            "enum BodyCase { A, B } interface OrBuilder { int getB(); }");

    assertThat(breaks)
        .containsExactly("io.roster.proto.names.Api$OrBuilder: getA() METHOD_REMOVED");
  }

  private static List<String> breaks(Path folder, String packageName, String before, String after)
      throws IOException {
    return ApiBreaks.between(
        version(folder.resolve("before"), packageName, before),
        version(folder.resolve("after"), packageName, after));
  }

  private static ApiBreaks.Version version(Path folder, String packageName, String members)
      throws IOException {
    var source = Files.createDirectory(folder).resolve("Api.java");
    Files.writeString(
        source, "package %s; public interface Api { %s }".formatted(packageName, members));
    return new ApiBreaks.Version(
        Jars.compile(List.of(source), List.of(), folder.resolve("api.jar")), List.of());
  }
}
