package io.roster.testkit.report;

import java.text.DecimalFormat;
import java.text.DecimalFormatSymbols;
import java.util.Locale;
import java.util.OptionalLong;

/** Formats numbers for tables. */
public final class Numbers {

  private Numbers() {}

  /** Groups thousands and keeps about three significant digits. */
  public static String text(double value) {
    double size = Math.abs(value);
    var form = size >= 100 ? "#,##0" : size >= 10 ? "#,##0.#" : size >= 0.1 ? "0.##" : "0.####";
    return new DecimalFormat(form, DecimalFormatSymbols.getInstance(Locale.ROOT)).format(value);
  }

  public static String millis(OptionalLong millis) {
    return millis.isPresent() ? millis.getAsLong() + " ms" : "-";
  }
}
