package io.roster.testkit.compatibility.program;

import com.google.gson.JsonElement;
import java.util.SortedSet;
import java.util.TreeSet;

/** Lists the keys of a JSON value as paths, such as {@code .members[].name}. */
public final class JsonKeys {

  private JsonKeys() {}

  /** Returns a line {@code json SOURCE PATH} for each key. */
  public static SortedSet<String> of(String source, JsonElement json) {
    var lines = new TreeSet<String>();
    collect("json " + source + " ", "", json, lines);
    return lines;
  }

  private static void collect(
      String prefix, String path, JsonElement json, SortedSet<String> lines) {
    if (json.isJsonArray()) {
      json.getAsJsonArray().forEach(element -> collect(prefix, path + "[]", element, lines));
    } else if (json.isJsonObject()) {
      for (var entry : json.getAsJsonObject().entrySet()) {
        var child = path + "." + entry.getKey();
        lines.add(prefix + child);
        collect(prefix, child, entry.getValue(), lines);
      }
    }
  }
}
