package io.roster.node.common.internal.json;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.stream.Collectors.joining;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonIOException;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.stream.JsonWriter;
import io.roster.net.internal.codec.LocalCodec;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** Writes the view of a state as JSON that both PostgreSQL and SQLite can read. Thread-safe. */
public final class JsonView {

  private static final int CHARS_MAX = 1_000_000;
  private static final int DEPTH_MAX = 100;

  /** PostgreSQL refuses a number with more than 16,383 digits after the point. */
  private static final int DIGITS_MAX = 10_000;

  private final Gson gson;

  public JsonView(LocalCodec<?> codec) {
    gson =
        new GsonBuilder()
            .disableHtmlEscaping()
            .serializeNulls()
            .serializeSpecialFloatingPointValues()
            .registerTypeAdapterFactory(new JsonValues(codec))
            .registerTypeAdapterFactory(new JsonVariants())
            .create();
  }

  /** Throws {@link IllegalArgumentException} if no value of the type can be written. */
  public void requireWritable(Class<?> type, String owner) {
    try {
      var _ = gson.getAdapter(type);
    } catch (JsonIOException e) {
      throw new IllegalArgumentException(
          owner + ": its view cannot be written as JSON. " + e.getMessage(), e);
    }
  }

  /** Throws an unchecked exception if the value exceeds a limit. */
  public String write(@Nullable Object view) {
    checkArgument(view != null, "expected a record, got: null");
    var text = new LimitedText();
    gson.toJson(view, view.getClass(), new SqlWriter(text));
    return text.toString();
  }

  /**
   * Whether two views are equal but for the order of their arrays and objects, because that of a
   * set or map can differ between two JVMs. A view that has failed is empty.
   */
  public static boolean isSame(String one, String other) {
    return one.equals(other)
        || sorted(JsonParser.parseString(one)).equals(sorted(JsonParser.parseString(other)));
  }

  private static String sorted(JsonElement value) {
    return switch (value) {
      case JsonArray array ->
          array.asList().stream().map(JsonView::sorted).sorted().collect(joining(",", "[", "]"));
      case JsonObject object ->
          object.entrySet().stream()
              .map(it -> new JsonPrimitive(it.getKey()) + ":" + sorted(it.getValue()))
              .sorted()
              .collect(joining(",", "{", "}"));
      default -> value.toString();
    };
  }

  private static final class LimitedText extends StringWriter {
    @Override
    public void write(int character) {
      reserve(1);
      super.write(character);
    }

    /** Gson escapes two separators, which a database with the encoding SQL_ASCII could not read. */
    @Override
    public void write(String text) {
      if (text.startsWith("\\u202")) {
        write(Integer.parseInt(text.substring(2), 16));
      } else {
        write(text, 0, text.length());
      }
    }

    @Override
    public void write(String text, int offset, int length) {
      reserve(length);
      super.write(text, offset, length);
    }

    private void reserve(int length) {
      checkArgument(
          length <= CHARS_MAX - getBuffer().length(),
          "expected JSON of at most %s characters, got: more",
          CHARS_MAX);
    }
  }

  private static final class SqlWriter extends JsonWriter {
    private int depth;

    SqlWriter(StringWriter text) {
      super(text);
    }

    @Override
    public JsonWriter name(String name) throws IOException {
      return super.name(storable(name));
    }

    @Override
    public JsonWriter value(@Nullable String text) throws IOException {
      return text == null ? nullValue() : super.value(storable(text));
    }

    @Override
    public JsonWriter value(double number) throws IOException {
      return value(Double.valueOf(number));
    }

    @Override
    public JsonWriter value(float number) throws IOException {
      return value(Float.valueOf(number));
    }

    @Override
    public JsonWriter value(@Nullable Number number) throws IOException {
      boolean fits =
          switch (number) {
            case null -> false;
            case BigDecimal it -> it.precision() + Math.abs((long) it.scale()) <= DIGITS_MAX;
            case BigInteger it -> new BigDecimal(it).precision() <= DIGITS_MAX;
            default -> Double.isFinite(number.doubleValue());
          };
      return fits ? super.value(number) : nullValue();
    }

    @Override
    public JsonWriter beginObject() throws IOException {
      enter();
      return super.beginObject();
    }

    @Override
    public JsonWriter beginArray() throws IOException {
      enter();
      return super.beginArray();
    }

    @Override
    public JsonWriter endObject() throws IOException {
      depth--;
      return super.endObject();
    }

    @Override
    public JsonWriter endArray() throws IOException {
      depth--;
      return super.endArray();
    }

    private void enter() {
      depth++;
      checkArgument(depth <= DEPTH_MAX, "expected at most %s levels of JSON, got: more", DEPTH_MAX);
    }

    /**
     * PostgreSQL refuses a NUL, even as an escape. The encoding as UTF-8 replaces half a surrogate
     * pair.
     */
    private static String storable(String text) {
      return text.replace((char) 0, (char) 0xFFFD);
    }
  }
}
