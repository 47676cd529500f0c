package io.roster.sql.internal.postgres;

import io.roster.net.internal.input.Secrets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A file with a password that can be rotated. Thread-safe. */
final class PasswordFile {

  private final Path file;
  private final ReasonLog reasons;
  private List<String> lines = List.of();
  private Optional<String> password = Optional.empty();

  PasswordFile(Path file, ReasonLog reasons) {
    this.file = file;
    this.reasons = reasons;
  }

  /** Empty if the file has no password at the moment. */
  synchronized Optional<String> read() {
    if (Files.exists(file) && !Files.isRegularFile(file)) {
      return Optional.empty(); // a pipe would block
    }
    try {
      List<String> current = Secrets.lines(file);
      // Parsing the same content again would repeat its warnings.
      if (password.isEmpty() || !current.equals(lines)) {
        password = Optional.of(Secrets.in("roster.store-password-file", file));
        lines = current;
      }
      return password;
    } catch (IllegalArgumentException e) {
      reasons.add("cannot read the password again: " + e.getMessage());
      return Optional.empty();
    }
  }
}
