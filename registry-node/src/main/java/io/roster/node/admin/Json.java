package io.roster.node.admin;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.Strictness;

/**
 * The JSON format of the admin port and the command line.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class Json {

  private static final Gson COMPACT =
      new GsonBuilder()
          .disableHtmlEscaping()
          .serializeNulls()
          .setStrictness(Strictness.STRICT)
          .create();

  private Json() {}

  public static String line(Object value) {
    return COMPACT.toJson(value);
  }

  static JsonElement tree(Object value) {
    return COMPACT.toJsonTree(value);
  }

  /** Ignores unknown keys. */
  public static <T> T read(JsonElement json, Class<T> type) {
    return COMPACT.fromJson(json, type);
  }
}
