package io.roster.node.common.internal.json;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.Strictness;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.util.regex.Pattern;

/** Parses strict JSON. Unlike Gson's own tree parser, it refuses a repeated key. */
final class JsonParsing {

  private static final int DEPTH_MAX = 100;
  private static final TypeAdapter<JsonElement> SCALARS = new Gson().getAdapter(JsonElement.class);
  private static final Pattern PLACE = Pattern.compile("line \\d+ column \\d+");

  private JsonParsing() {}

  /** Throws {@link IllegalArgumentException} unless the text is exactly one value. */
  static JsonField parse(String text) {
    var in = new JsonReader(new StringReader(text));
    in.setStrictness(Strictness.STRICT);
    try {
      JsonElement value = value(in, "", 0);
      var _ = in.peek(); // refuses anything but the end
      return new JsonField("", value);
    } catch (EOFException _) {
      throw JsonField.error("", "expected JSON, got: the end of the text in " + placeOf(in));
    } catch (IOException _) {
      throw JsonField.error(
          "",
          "expected JSON, got: a syntax error in %s; write one value, with straight double quotes around keys and strings, and without comments or trailing commas"
              .formatted(placeOf(in)));
    }
  }

  private static JsonElement value(JsonReader in, String path, int depth) throws IOException {
    if (depth > DEPTH_MAX) {
      throw JsonField.error(
          JsonField.cut(path), "expected at most " + DEPTH_MAX + " nested values, got: more");
    }
    return switch (in.peek()) {
      case BEGIN_OBJECT -> object(in, path, depth);
      case BEGIN_ARRAY -> array(in, path, depth);
      default -> SCALARS.read(in);
    };
  }

  private static JsonObject object(JsonReader in, String path, int depth) throws IOException {
    var object = new JsonObject();
    in.beginObject();
    while (in.hasNext()) {
      String key = in.nextName();
      String inner = JsonField.pathOf(path, key);
      if (object.has(key)) {
        throw JsonField.repeatedKey(inner);
      }
      object.add(key, value(in, inner, depth + 1));
    }
    in.endObject();
    return object;
  }

  private static JsonArray array(JsonReader in, String path, int depth) throws IOException {
    var array = new JsonArray();
    in.beginArray();
    while (in.hasNext()) {
      array.add(value(in, path + "[" + array.size() + "]", depth + 1));
    }
    in.endArray();
    return array;
  }

  private static String placeOf(JsonReader in) {
    var place = PLACE.matcher(in.toString());
    return place.find() ? place.group() : "an unknown place";
  }
}
