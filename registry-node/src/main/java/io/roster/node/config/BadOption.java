package io.roster.node.config;

/** An invalid option. The message has the key and the expected and actual values, but no secret. */
public final class BadOption extends IllegalArgumentException {

  private static final long serialVersionUID = 1L;

  public BadOption(String key, String expected, Object got) {
    super("option " + key + ": expected " + expected + ", got: " + got);
  }

  BadOption(String key, IllegalArgumentException refusal) {
    super("option " + key + ": " + refusal.getMessage(), refusal);
  }
}
