package io.roster.net.codec.internal.collection;

import static java.nio.charset.StandardCharsets.UTF_8;

/** A lone surrogate has no encoding. Users can pass one, and cutting a text can leave one. */
public final class Surrogates {
  private Surrogates() {}

  /** Replaces each lone surrogate with a question mark, as Protobuf does. */
  public static String replaceLone(String text) {
    return areIn(text) ? new String(text.getBytes(UTF_8), UTF_8) : text;
  }

  static boolean areIn(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (Character.isSurrogate(text.charAt(i))) {
        return true;
      }
    }
    return false;
  }
}
