package io.roster.testkit.requirement;

import io.roster.testkit.internal.SearchPath;
import io.roster.testkit.network.NetnsSupport;
import io.roster.testkit.postgres.LocalPgBouncer;
import io.roster.testkit.postgres.LocalPostgres;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Something outside the JVM that a test may need. */
public enum Requirement {

  /** Permission to create network namespaces, and the tools {@code ip} and {@code nft}. */
  NETNS("run as root, with iproute2 and nftables installed"),

  CHROMIUM("install Chromium, so that it is on the PATH as chromium"),

  DOCKER("start a Docker engine, or: export DOCKER_HOST=$(deploy/engine start)"),

  PROMTOOL("install promtool, which is part of Prometheus"),

  SYSTEMD("install systemd 250 or newer"),

  PGBOUNCER("install PgBouncer, which need not run"),

  POSTGRES("install the PostgreSQL server, which need not run"),

  PROMETHEUS("install Prometheus, which need not run, and put it on the PATH"),

  KOTLIN("install Kotlin 2.3 or newer, so that it is on the PATH as kotlinc"),

  NGINX("install nginx, which need not run, and put it on the PATH");

  /** The environment variable that lists the mandatory requirements, separated by commas. */
  public static final String VARIABLE = "ROSTER_REQUIRE";

  private final String remedy;

  Requirement(String remedy) {
    this.remedy = remedy;
  }

  /** Returns the problem, or empty if the requirement is met. May block for a few seconds. */
  public Optional<String> missing() {
    return switch (this) {
      case NETNS -> NetnsSupport.missing();
      case CHROMIUM -> missingProgram("chromium");
      case DOCKER -> DockerProbe.dockerEngine(System.getenv());
      case PROMTOOL -> missingProgram("promtool");
      case SYSTEMD -> missingProgram("systemd-analyze");
      case PGBOUNCER -> LocalPgBouncer.missing();
      case PROMETHEUS -> missingProgram("prometheus");
      case KOTLIN -> missingProgram("kotlinc");
      case NGINX -> missingProgram("nginx");
      case POSTGRES -> LocalPostgres.missing();
    };
  }

  private static Optional<String> missingProgram(String name) {
    return SearchPath.has(name) ? Optional.empty() : Optional.of(name + " is not on the PATH");
  }

  String explain(String problem) {
    return "needs %s: %s; to run it, %s".formatted(label(), problem, remedy);
  }

  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Parses {@link #VARIABLE}. Rejects unknown labels, so that a typo cannot disable the check. */
  public static Set<Requirement> parse(@Nullable String list) {
    var named = EnumSet.noneOf(Requirement.class);
    if (list == null || list.isBlank()) {
      return named;
    }
    for (String label : list.split(",", -1)) {
      named.add(byLabel(label.strip()));
    }
    return named;
  }

  private static Requirement byLabel(String label) {
    var labels = Arrays.stream(values()).map(Requirement::label).toList();
    if (!labels.contains(label)) {
      throw new IllegalArgumentException(
          "expected %s to list some of %s, got: %s"
              .formatted(VARIABLE, String.join(", ", labels), label));
    }
    return valueOf(label.toUpperCase(Locale.ROOT));
  }
}
