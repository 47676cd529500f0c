package io.roster.core.internal.jdk;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The substitutes for Java 21 to 24. */
final class Jdk21 implements Jdk {

  @Override
  public <T> Scoped<T> scoped(T unbound) {
    return new Local<>(new ThreadLocal<@Nullable T>(), unbound);
  }

  @Override
  public Optional<Scheduler> scheduler() {
    return Optional.empty();
  }

  @Override
  public boolean onlyAssigns(byte[] classFile, String descriptor) {
    return false;
  }

  /** Never stores {@code unbound}, through which a thread would retain Roster's class loader. */
  private record Local<T>(ThreadLocal<@Nullable T> local, T unbound) implements Scoped<T> {

    @Override
    public T get() {
      return Objects.requireNonNullElse(local.get(), unbound);
    }

    @Override
    public void runWith(T value, Runnable code) {
      T previous = local.get();
      local.set(value);
      try {
        code.run();
      } finally {
        local.set(previous);
      }
    }
  }
}
