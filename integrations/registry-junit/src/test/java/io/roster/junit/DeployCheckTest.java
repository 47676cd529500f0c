package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.worker.RosterModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DeployCheckTest {

  /** Its enum has the same name as the one of this test. */
  private static final String OLD =
      """
      package io.roster.junit;
      class DeployCheckTest {
        enum Size { SMALL }
      }
      public class Shop implements io.roster.worker.RosterModule {
        public void install(io.roster.worker.ModuleContext context) {
          context.message("size", DeployCheckTest.Size.class);
        }
      }
      """;

  enum Size {
    SMALL,
    LARGE
  }

  private static void run(String tool, String... args) {
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.err, System.err, args))
        .isZero();
  }

  @Test
  void a_change_that_is_not_safe_fails_until_it_is_accepted(@TempDir Path folder)
      throws IOException {
    String classes = folder.resolve("classes").toString();
    Path old = folder.resolve("old.jar");
    Path source = Files.writeString(folder.resolve("Shop.java"), OLD);
    run("javac", "-proc:none", "-d", classes, source.toString());
    run("jar", "--create", "--file", old.toString(), "-C", classes, ".");
    List<RosterModule> modules = List.of(context -> context.message("size", Size.class));

    assertThatThrownBy(() -> DeployCheck.assertSafe(old, modules, "Size.SMALL"))
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll(
            "safe only in two steps: [Size.LARGE] in message size", "remedy: first deploy");
    DeployCheck.assertSafe(old, modules, "Size.LARGE");
  }
}
