package io.roster.node.admin;

import com.google.gson.JsonElement;
import io.roster.node.admin.internal.AdminGson;

/**
 * The JSON format of the admin port and the command line.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class Json {

  private Json() {}

  public static String line(Object value) {
    return AdminGson.COMPACT.toJson(value);
  }

  /** Ignores unknown keys. */
  public static <T> T read(JsonElement json, Class<T> type) {
    return AdminGson.COMPACT.fromJson(json, type);
  }
}
