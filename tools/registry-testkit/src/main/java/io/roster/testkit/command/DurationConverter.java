package io.roster.testkit.command;

import io.roster.net.internal.input.Quantities;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses {@code 500ms}, {@code 10s}, {@code 2m} and {@code 1h}. */
final class DurationConverter implements ITypeConverter<Duration> {

  @Override
  public Duration convert(String text) {
    if (!text.matches("\\d{1,9}(ms|s|m|h)")) {
      throw new TypeConversionException(
          "expected a duration such as 500ms, 10s or 2m, got: " + text);
    }
    return Quantities.duration(text, ChronoUnit.SECONDS);
  }
}
