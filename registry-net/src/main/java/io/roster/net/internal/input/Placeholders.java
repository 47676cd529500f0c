package io.roster.net.internal.input;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.util.regex.Pattern;

/**
 * Refuses a value in which a variable was not replaced. Spring, Kubernetes, systemd and Docker all
 * pass on such text, and as a secret it would be known to everyone who has seen the template.
 */
public final class Placeholders {

  /** A random password can have a dollar sign, so only the braces count inside a value. */
  private static final Pattern UNRESOLVED =
      Pattern.compile(
          "\\$\\{[A-Za-z_][\\w.-]*(?=[:}])(?=.*})"
              + "|\\$\\([A-Z_][A-Z\\d_]*(?=\\))"
              + "|^\\$[A-Z][A-Z\\d]*_[A-Z\\d_]+$");

  private Placeholders() {}

  /** Returns {@code value}. The exception names the variable, and quotes nothing else. */
  @CanIgnoreReturnValue
  public static String refuseIn(String value) {
    var found = UNRESOLVED.matcher(value);
    if (found.find()) {
      throw new IllegalArgumentException(
          "expected a value, got: a placeholder for %s that nothing has replaced. Set that variable where the placeholder is resolved, or write the value itself"
              .formatted(found.group().replaceFirst("^\\$[{(]?", "")));
    }
    return value;
  }
}
