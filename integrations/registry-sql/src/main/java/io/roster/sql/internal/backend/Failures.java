package io.roster.sql.internal.backend;

import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import io.roster.node.fleet.internal.store.StoreException;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/** Turns the exceptions of drivers and pools into one line without a password. */
public final class Failures {

  private Failures() {}

  /** It has no cause, because a data source's exception can quote its URL. */
  public static StoreException notSent(String location, String problem) {
    return new StoreException("store " + location + ": " + problem, false, null);
  }

  public static StoreException sent(String location, String problem, @Nullable Throwable cause) {
    return new StoreException("store " + location + ": " + problem, true, cause);
  }

  public static String describe(Throwable failure) {
    String line = firstLine(failure);
    Throwable root = Throwables.getRootCause(failure);
    if (root instanceof UnknownHostException) {
      return "unknown host " + firstLine(root);
    }
    return line.contains(firstLine(root)) ? line : line + " (" + firstLine(root) + ")";
  }

  private static String firstLine(Throwable failure) {
    return Strings.nullToEmpty(failure.getMessage())
        .lines()
        .findFirst()
        .orElse(failure.getClass().getSimpleName())
        .replaceFirst("^(ERROR|FATAL): ", "")
        .replaceAll("(?i)(jdbc:|password=).*", "$1...");
  }
}
