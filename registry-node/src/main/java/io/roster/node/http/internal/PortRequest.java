package io.roster.node.http.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Splitter;
import com.google.common.base.Strings;
import com.google.common.primitives.Ints;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import io.javalin.http.Context;
import io.roster.core.identity.ProcessName;
import io.roster.core.internal.budget.Backlog;
import io.roster.node.http.internal.HttpFailure.Code;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** A request to the HTTP port with a valid token. Bad input causes an {@link HttpFailure}. */
record PortRequest(
    Context context,
    HttpToken token,
    Map<String, String> parameters,
    String body,
    Supplier<Backlog> backlogs) {

  static final Gson JSON = new GsonBuilder().disableHtmlEscaping().serializeNulls().create();

  /** A segment with this text takes its value from the query, because proxies rewrite paths. */
  private static final String IN_QUERY = "-";

  /** Javalin would decode the query with the charset of the body, and ignore misspelled names. */
  static Map<String, String> parametersOf(Context context, HttpRoute route) {
    var parameters = new HashMap<String, String>();
    for (String pair :
        Splitter.on('&').omitEmptyStrings().split(Strings.nullToEmpty(context.queryString()))) {
      String[] parts = pair.split("=", 2);
      String name = parts[0];
      if (!route.query().contains(name) && !IN_QUERY.equals(context.pathParamMap().get(name))) {
        throw Code.BAD_REQUEST.expected("one of the parameters " + route.query(), name);
      }
      if (parts.length == 1 || parameters.containsKey(name)) {
        throw Code.BAD_REQUEST.expected("one value for " + name, "none or several");
      }
      parameters.put(name, wellFormed(name, valid(() -> URLDecoder.decode(parts[1], UTF_8))));
    }
    return parameters;
  }

  String segment(String name) {
    String value = context.pathParam(name);
    return value.equals(IN_QUERY) ? query(name, value) : wellFormed(name, value);
  }

  String query(String name, String otherwise) {
    return parameters.getOrDefault(name, otherwise);
  }

  /** Decoding replaces bytes that are not UTF-8, which would give different names one spelling. */
  private static String wellFormed(String name, String value) {
    if (value.indexOf(0xFFFD) >= 0) {
      throw Code.BAD_REQUEST.expected("percent-encoded UTF-8 as " + name, "other bytes");
    }
    return value;
  }

  int number(String name, int otherwise, int min, int max) {
    String text = query(name, Integer.toString(otherwise));
    Integer number = Ints.tryParse(text);
    if (number == null || number < min || number > max) {
      throw Code.BAD_REQUEST.expected(
          "a whole number from " + min + " to " + max + " as " + name, text);
    }
    return number;
  }

  /** Returns the name if it is valid and the token allows it. */
  ProcessName allowed(String name) {
    if (!token.allowsName(name)) {
      throw Code.FORBIDDEN.expected(
          "a name that begins with one of " + token.prefixes() + " and not with $", name);
    }
    return valid(() -> new ProcessName(name));
  }

  /** Runs a step that has no effect if it throws {@link IllegalArgumentException}. */
  static <T> T valid(Supplier<T> step) {
    try {
      return step.get();
    } catch (IllegalArgumentException e) {
      throw Code.BAD_REQUEST.because(String.valueOf(e.getMessage()));
    }
  }

  void respond(int status, Object json) throws IOException {
    byte[] bytes = line(json);
    ResponseBody.send(
        context,
        backlogs.get(),
        ResponseBody.heapOf(bytes),
        () -> {
          context.status(status).res().setContentLength(bytes.length);
          flush(bytes);
        });
  }

  static byte[] line(Object json) {
    return (JSON.toJson(json) + "\n").getBytes(UTF_8);
  }

  void write(String text) throws IOException {
    write(text.getBytes(UTF_8));
  }

  /** Writes a part of a stream, which cannot be refused and so must be small. */
  void write(byte[] bytes) throws IOException {
    long held = bytes.length;
    Backlog backlog = backlogs.get();
    backlog.add(held);
    try {
      flush(bytes);
    } finally {
      backlog.release(held);
    }
  }

  /** Returns when the bytes are sent, so that a leaving node can wait for that. */
  private void flush(byte[] bytes) throws IOException {
    context.res().getOutputStream().write(bytes);
    context.res().flushBuffer();
  }
}
