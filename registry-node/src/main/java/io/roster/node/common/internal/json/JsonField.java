package io.roster.node.common.internal.json;

import com.google.common.base.Ascii;
import com.google.common.collect.ContiguousSet;
import com.google.common.collect.Lists;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A JSON value and its place in the document.
 *
 * @param path such as {@code lines[2].count}; empty for the whole document
 */
record JsonField(String path, JsonElement json) {

  private static final int QUOTED_CHARS_MAX = 200;

  static String pathOf(String parent, String key) {
    return parent.isEmpty() ? cut(key) : parent + "." + cut(key);
  }

  static IllegalArgumentException error(String path, String problem) {
    return new IllegalArgumentException(path.isEmpty() ? problem : "at " + path + ": " + problem);
  }

  static IllegalArgumentException repeatedKey(String path) {
    return error(path, "expected this key once, got: twice");
  }

  static String cut(String text) {
    return Ascii.truncate(text, QUOTED_CHARS_MAX, "...");
  }

  IllegalArgumentException expected(String what) {
    return error(path, "expected " + what + ", got: " + cut(json.toString()));
  }

  IllegalArgumentException unknownKey(Stream<String> known) {
    return error(path, "expected one of the keys " + known.toList() + ", got: an unknown key");
  }

  /** The text of a string, number or boolean. {@code what} is for the error. */
  String text(String what) {
    if (!json.isJsonPrimitive()) {
      throw expected(what);
    }
    return json.getAsString();
  }

  /** A view, because the paths of all items can be far larger than the document. */
  List<JsonField> items() {
    if (!json.isJsonArray()) {
      throw expected("an array");
    }
    List<JsonElement> items = json.getAsJsonArray().asList();
    return Lists.transform(
        ContiguousSet.closedOpen(0, items.size()).asList(),
        index -> new JsonField(path + "[" + index + "]", items.get(index)));
  }

  Map<String, JsonElement> members() {
    if (!json.isJsonObject()) {
      throw expected("an object");
    }
    return json.getAsJsonObject().asMap();
  }

  JsonField member(String key, JsonElement value) {
    return new JsonField(pathOf(path, key), value);
  }

  /** The keys and values of a map: an object, or an array of pairs for keys that are not text. */
  List<Map.Entry<JsonField, JsonField>> entries() {
    if (json.isJsonArray()) {
      return Lists.transform(items(), JsonField::pair);
    }
    return Lists.transform(
        List.copyOf(members().entrySet()),
        it ->
            Map.entry(
                member(it.getKey(), new JsonPrimitive(it.getKey())),
                member(it.getKey(), it.getValue())));
  }

  private Map.Entry<JsonField, JsonField> pair() {
    if (!json.isJsonArray() || json.getAsJsonArray().size() != 2) {
      throw expected("a key and a value in an array");
    }
    return Map.entry(items().getFirst(), items().getLast());
  }
}
