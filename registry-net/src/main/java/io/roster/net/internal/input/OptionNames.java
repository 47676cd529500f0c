package io.roster.net.internal.input;

import com.google.common.base.Splitter;
import io.roster.core.internal.log.Loggers;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/** The keys of the options, and the ones that a user may have meant by another name. */
public final class OptionNames {

  private static final Logger LOG = Loggers.of(OptionNames.class);
  private static final int SUGGESTIONS_MAX = 3;
  private static final int LISTED_MAX = 10;
  private static final int FAR = Integer.MAX_VALUE;

  /** The variables of the launcher, the log, modules, other commands and the build. */
  private static final Pattern OTHER_VARIABLES =
      Pattern.compile(
          "ROSTER_(ADMIN|AOT|CONNECT|SETTINGS_.+|TOKEN|JAVA_OPTS|LOG_LEVEL.*|TRACE|REQUIRE|BASE_IMAGE|USER_FOLDER)");

  /** Kubernetes sets these for each service whose name begins with roster. */
  private static final Pattern SERVICE_VARIABLES =
      Pattern.compile(".*_(SERVICE_(HOST|PORT.*)|PORT_\\d+_(TCP|UDP|SCTP).*)");

  private final List<String> keys;

  public OptionNames(Collection<String> keys) {
    this.keys = keys.stream().sorted().toList();
  }

  /** The environment variable of a key. */
  public static String variable(String key) {
    return key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /** Whether Kubernetes has set this variable for a service, such as ROSTER_PORT for roster. */
  public static boolean isOfService(String variable, String value) {
    return SERVICE_VARIABLES.matcher(variable).matches()
        || (variable.endsWith("_PORT") && value.matches("(tcp|udp|sctp)://.*"));
  }

  /** The key that {@code name} spells, as {@code roster.dataDir} spells {@code roster.data-dir}. */
  public Optional<String> find(String name) {
    String plain = name.replaceAll("[-_]", "");
    return keys.stream().filter(key -> key.replace("-", "").equalsIgnoreCase(plain)).findFirst();
  }

  /** A sentence that names the keys nearest to {@code name}, or where all keys are listed. */
  public String advice(String name) {
    return question(nearest(name));
  }

  /**
   * Logs a warning for each variable that looks like an option but is none.
   *
   * @param hasValue whether a key has a value already: the user may pass the variable on to it
   */
  public void warnOfUnknownVariables(
      Map<String, String> environment, BiPredicate<String, String> hasValue) {
    var known = keys.stream().map(OptionNames::variable).collect(Collectors.toSet());
    new TreeMap<>(environment)
        .forEach(
            (name, value) -> {
              if (name.matches("(?i)ROSTER[_.].*")
                  && !known.contains(name)
                  && !OTHER_VARIABLES.matcher(name).matches()
                  && !isOfService(name, value)
                  && nearest(name).stream().noneMatch(key -> hasValue.test(key, value))) {
                LOG.warn("ignoring the variable {}, which is no option. {}", name, adviceFor(name));
              }
            });
  }

  private String adviceFor(String variable) {
    return switch (variable) {
      case "ROSTER_PORT" -> "Use --port, or ROSTER_LISTEN_GOSSIP_PORT and the other three ports.";
      case "ROSTER_READY_WITHIN" -> "Use --ready-within.";
      case "ROSTER_CONFIG", "ROSTER_CONFIG_FILE" -> "Use --config.";
      default -> question(nearest(variable).stream().map(OptionNames::variable).toList());
    };
  }

  private String question(List<String> names) {
    if (!names.isEmpty()) {
      return "Did you mean " + String.join(" or ", names) + "?";
    }
    return keys.size() <= LISTED_MAX
        ? "The options are " + String.join(", ", keys) + "."
        : "See reference.conf for all options.";
  }

  /** The keys with a similar spelling or, without any, those with the most words in common. */
  public List<String> nearest(String name) {
    // The flag of roster.cluster.name is --cluster.
    var words = words(name.replaceFirst("(?i)^roster[._]cluster$", "cluster.name"));
    var similar = similar(words);
    return similar.isEmpty() ? best(key -> wordCost(words, words(key))) : similar;
  }

  /** The keys with a similar spelling. */
  public List<String> similar(String name) {
    return similar(words(name));
  }

  private List<String> similar(List<String> words) {
    return best(key -> spellingCost(String.join("", words), words(key)));
  }

  private List<String> best(ToIntFunction<String> cost) {
    var near =
        keys.stream()
            .filter(key -> cost.applyAsInt(key) < FAR)
            .sorted(Comparator.comparingInt(cost))
            .toList();
    return near.stream()
        .takeWhile(key -> cost.applyAsInt(key) == cost.applyAsInt(near.getFirst()))
        .limit(SUGGESTIONS_MAX)
        .toList();
  }

  private static List<String> words(String name) {
    String rest = name.replaceFirst("(?i)^roster[._]", "").replaceAll("([a-z])([A-Z])", "$1-$2");
    return Splitter.onPattern("[\\W_]")
        .omitEmptyStrings()
        .splitToStream(rest.toLowerCase(Locale.ROOT))
        .map(word -> word.replaceFirst("(?<=...)s$", ""))
        .toList();
  }

  /** Compares the name with the key, and with the key without its first words. */
  private static int spellingCost(String name, List<String> key) {
    int cost = FAR;
    for (int skipped = 0; skipped < key.size(); skipped++) {
      int edits = edits(name, String.join("", key.subList(skipped, key.size())));
      if (edits <= Math.min(3, Math.max(1, name.length() / 4))) {
        cost = Math.min(cost, edits * 10 + skipped);
      }
    }
    return cost;
  }

  /** The last word counts more, because the first ones often name a wrong section. */
  private static int wordCost(List<String> name, List<String> key) {
    int shared = (int) key.stream().filter(name::contains).count();
    if (shared == 0) {
      return FAR;
    }
    return key.size() - 10 * shared - (key.getLast().equals(name.getLast()) ? 5 : 0);
  }

  /** The insertions, deletions, replacements and swaps that turn one text into the other. */
  private static int edits(String from, String to) {
    if (Math.abs(from.length() - to.length()) > 3) {
      return FAR;
    }
    int[][] cost = new int[from.length() + 1][to.length() + 1];
    for (int i = 0; i <= from.length(); i++) {
      for (int j = 0; j <= to.length(); j++) {
        if (i == 0 || j == 0) {
          cost[i][j] = i + j;
          continue;
        }
        int replaced = cost[i - 1][j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
        cost[i][j] = Math.min(replaced, Math.min(cost[i - 1][j], cost[i][j - 1]) + 1);
        if (i > 1
            && j > 1
            && from.charAt(i - 1) == to.charAt(j - 2)
            && from.charAt(i - 2) == to.charAt(j - 1)) {
          cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
        }
      }
    }
    return cost[from.length()][to.length()];
  }
}
