package io.roster.core.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.support.LocalNode;
import java.lang.reflect.Array;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ExtensionTest {
  @RegisterExtension final LocalNode node = new LocalNode();

  /** Creates an extension whose factory needs {@code depth} other extensions. */
  private <T> T nested(Class<T> arrayType, int depth) {
    return node.system()
        .extension(
            arrayType,
            () -> {
              if (depth > 0) {
                var _ = nested(arrayType.arrayType(), depth - 1);
              }
              return arrayType.cast(Array.newInstance(arrayType.componentType(), 0));
            });
  }

  @Test
  void a_factory_may_use_other_extensions() {
    // Enough types to make two of them collide in a hash table.
    int[] first = nested(int[].class, 32);

    assertThat(nested(int[].class, 0)).isSameAs(first);
  }
}
