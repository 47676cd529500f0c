package io.roster.node.common.internal.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.EOFException;
import java.io.IOException;
import java.io.StringReader;
import java.util.regex.Pattern;

/**
 * Parses the JSON that a person has written. It may have comments, single quotes and words without
 * quotes, which are convenient in a shell. Unlike Gson's parser, this one refuses a repeated key.
 */
final class JsonParsing {

  private static final int DEPTH_MAX = 100;
  private static final Pattern PLACE = Pattern.compile("line \\d+ column \\d+");
  private static final Pattern TRAILING_COMMA = Pattern.compile(",\\s*+[}\\]]");

  /** Word processors and chat programs replace straight quotes with these. */
  private static final String CURLY_QUOTES = "“”„‘’";

  private JsonParsing() {}

  /** Throws {@link IllegalArgumentException} unless the text is exactly one value. */
  static JsonField parse(String text) {
    if (text.stripLeading().startsWith("```")) {
      throw JsonField.error("", "expected JSON, got: a Markdown code fence");
    }
    try {
      return parse(reader(text, Strictness.STRICT));
    } catch (IOException _) {
      return parseLeniently(text);
    }
  }

  private static JsonField parseLeniently(String text) {
    JsonReader in = reader(text, Strictness.LENIENT);
    try {
      return parse(in);
    } catch (IOException e) {
      String found = e instanceof EOFException ? "the end of the text" : "a syntax error";
      String hint = TRAILING_COMMA.matcher(text).find() ? "; no comma may precede } or ]" : "";
      throw JsonField.error(
          JsonField.cut(in.getPath().replaceAll("^\\$\\.?|\\.$", "")),
          "expected JSON, got: " + found + " in " + placeOf(in) + hint);
    }
  }

  private static JsonReader reader(String text, Strictness strictness) {
    var in = new JsonReader(new StringReader(text));
    in.setStrictness(strictness);
    return in;
  }

  private static JsonField parse(JsonReader in) throws IOException {
    JsonElement value = value(in, "", 0);
    String end = placeOf(in);
    boolean hasMore;
    try {
      hasMore = in.peek() != JsonToken.END_DOCUMENT;
    } catch (IOException e) {
      if (!in.isLenient()) {
        throw e;
      }
      hasMore = true;
    }
    if (hasMore) {
      throw JsonField.error("", "expected one JSON value, got: more text after " + end);
    }
    return new JsonField("", value);
  }

  private static JsonElement value(JsonReader in, String path, int depth) throws IOException {
    if (depth > DEPTH_MAX) {
      throw JsonField.error(
          JsonField.cut(path), "expected at most " + DEPTH_MAX + " nested values, got: more");
    }
    return switch (in.peek()) {
      case BEGIN_OBJECT -> object(in, path, depth);
      case BEGIN_ARRAY -> array(in, path, depth);
      case STRING -> new JsonPrimitive(checked(in, path, in.nextString()));
      default -> JsonParser.parseReader(in);
    };
  }

  private static JsonObject object(JsonReader in, String path, int depth) throws IOException {
    var object = new JsonObject();
    in.beginObject();
    while (in.hasNext()) {
      String key = checked(in, path, in.nextName());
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

  /** A lenient reader takes curly quotes for a part of the word. */
  private static String checked(JsonReader in, String path, String word) {
    if (in.isLenient() && !word.isEmpty() && CURLY_QUOTES.indexOf(word.charAt(0)) >= 0) {
      throw JsonField.error(path, "expected straight quotes, got: " + JsonField.cut(word));
    }
    return word;
  }

  private static String placeOf(JsonReader in) {
    var place = PLACE.matcher(in.toString());
    return place.find() ? place.group() : "an unknown place";
  }
}
