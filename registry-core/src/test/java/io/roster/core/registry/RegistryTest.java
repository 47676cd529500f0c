package io.roster.core.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessSystem;
import io.roster.core.registry.UniqueRegistry.Claim;
import io.roster.core.signal.ExitReason;
import io.roster.core.support.LocalNode;
import io.roster.core.support.Probe;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Races between registration and exit, for both kinds of registry. */
@Timeout(60)
class RegistryTest {

  @RegisterExtension final LocalNode node = new LocalNode();

  private ProcessSystem system() {
    return node.system();
  }

  private Pid forever() {
    return node.forever();
  }

  /** A key whose holder exits just before the entry is added. */
  private final class Fatal {

    private final Pid holder;
    private final AtomicInteger looks = new AtomicInteger();

    private Fatal(Pid holder) {
      this.holder = holder;
    }

    @Override
    public int hashCode() {
      // The index by pid does not hash a first key, so the first hash is for the entry.
      if (looks.incrementAndGet() == 1) {
        system().exit(holder, ExitReason.killed());
      }
      return 1;
    }

    @Override
    public boolean equals(Object other) {
      return this == other;
    }
  }

  @Test
  void an_exit_during_registration_leaves_no_stale_entry() {
    var unique = new UniqueRegistry<Fatal, Boolean>(system());
    Pid first = forever();
    assertThat(unique.register(new Fatal(first), first, true)).isEqualTo(new Claim.NotAlive());
    assertThat(unique.size()).isZero();

    var duplicate = new DuplicateRegistry<Fatal, Boolean>(system());
    Pid second = forever();
    assertThat(duplicate.register(new Fatal(second), second, true)).isFalse();
    assertThat(duplicate.select((_, _) -> true)).isEmpty();
  }

  @Test
  void an_exit_removes_keys_registered_by_many_threads() {
    var registry = new UniqueRegistry<Integer, Boolean>(system());
    Pid holder = forever();
    var done = new Probe<Boolean>();
    for (int t = 0; t < 8; t++) {
      int base = t * 1_000;
      system()
          .spawn(
              _ -> {
                for (int i = 0; i < 500; i++) {
                  registry.register(base + i, holder, true);
                  registry.unregister(base + i, holder);
                  registry.register(base + i, holder, true);
                }
                done.put(true);
              });
    }
    done.next(8);
    assertThat(registry.size()).isEqualTo(4_000);
    assertThat(registry.keys(holder)).hasSize(4_000);

    system().exit(holder, ExitReason.killed());

    assertThat(registry.size()).isZero();
    assertThat(List.copyOf(registry.keys(holder))).isEqualTo(List.copyOf(Set.of()));
  }
}
