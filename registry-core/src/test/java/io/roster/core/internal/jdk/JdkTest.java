package io.roster.core.internal.jdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class JdkTest {

  static List<Jdk> both() {
    return List.of(new Jdk21(), Jdk.CURRENT);
  }

  @Test
  void a_new_jvm_gets_the_adapter_for_25() {
    assertThat(Jdk.CURRENT.getClass().getSimpleName()).isEqualTo("Jdk25");
  }

  @ParameterizedTest
  @MethodSource("both")
  void a_binding_ends_with_its_code_even_if_that_throws(Jdk jdk) {
    Jdk.Scoped<String> scoped = jdk.scoped("unbound");
    var seen = new ArrayList<String>();
    Runnable failing =
        () -> {
          seen.add(scoped.get());
          throw new IllegalStateException();
        };

    scoped.runWith(
        "outer",
        () -> {
          assertThatIllegalStateException().isThrownBy(() -> scoped.runWith("inner", failing));
          seen.add(scoped.get());
        });
    seen.add(scoped.get());

    assertThat(seen).containsExactly("inner", "outer", "unbound");
  }
}
