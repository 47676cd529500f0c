package io.roster.node.config.internal;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/**
 * Decides what a refusal does. A start ends at the first one. The dry run of {@code roster node
 * --check} calls the same code, but notes each refusal and goes on. Not thread-safe.
 */
public final class Preflight {

  /** What a problem concerns. The names, in lower case, are JSON values. */
  public enum Topic {
    OPTIONS,
    /** A jar or class cannot be loaded. */
    JARS,
    /** A module registers something that the node refuses. */
    MODULES,
    LIBRARIES,
    CERTIFICATES,
    DATA,
    STORE,
    NETWORK,
    TOKENS
  }

  public record Problem(Topic topic, Throwable cause) {}

  /** Throws if the node would refuse to start. */
  public interface Check {
    void run() throws Exception;
  }

  private final boolean isDryRun;
  private final List<Problem> problems = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final SequencedSet<String> unchecked = new LinkedHashSet<>();

  private Preflight(boolean isDryRun) {
    this.isDryRun = isDryRun;
  }

  public static Preflight ofStart() {
    return new Preflight(false);
  }

  public static Preflight ofDryRun() {
    return new Preflight(true);
  }

  public boolean isDryRun() {
    return isDryRun;
  }

  /** Reads an option. In a start, a refusal is thrown. */
  public <T> Optional<T> option(Supplier<T> reader) {
    return isDryRun ? attempt(Topic.OPTIONS, reader::get) : Optional.of(reader.get());
  }

  /** Refuses an option. In a start, that is thrown. */
  public void refuse(IllegalArgumentException option) {
    if (!isDryRun) {
      throw option;
    }
    add(Topic.OPTIONS, option);
  }

  /** For a dry run. Empty if the step has failed, also with an error from a module's code. */
  public <T> Optional<T> attempt(Topic topic, Callable<T> step) {
    try {
      return Optional.of(step.call());
    } catch (Exception | Error e) {
      add(topic, e);
      return Optional.empty();
    }
  }

  /** For a dry run. */
  public void check(Topic topic, Check check) {
    var _ =
        attempt(
            topic,
            () -> {
              check.run();
              return true;
            });
  }

  /** Two steps can fail for the same reason, which counts once. */
  public void add(Topic topic, Throwable cause) {
    if (problems.stream().noneMatch(it -> it.cause.toString().equals(cause.toString()))) {
      problems.add(new Problem(topic, cause));
    }
  }

  /** Notes what only a start can find out. */
  public void skip(String what) {
    unchecked.add(what);
  }

  /** Notes what a start would accept, although it may be a mistake. */
  public void warn(String what) {
    warnings.add(what);
  }

  public List<String> warnings() {
    return List.copyOf(warnings);
  }

  public List<Problem> problems() {
    return List.copyOf(problems);
  }

  public List<String> unchecked() {
    return List.copyOf(unchecked);
  }
}
