package io.roster.node.cli.internal.console;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonSyntaxException;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import io.roster.net.tls.Certificates;
import io.roster.node.admin.Json;
import io.roster.node.admin.TokenFile;
import io.roster.node.admin.internal.AdminGson;
import io.roster.node.cli.CommandFailure;
import io.roster.node.config.HostPort;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/**
 * A blocking client for one admin port. Failures are thrown as {@link CommandFailure}. It uses
 * {@link HttpURLConnection}, which starts faster than the JDK's newer client.
 *
 * @param token empty for none
 * @param certificates contain the trusted authority; if empty, the JDK's trust store is used
 */
public record AdminClient(AdminAddress address, String token, Optional<Certificates> certificates) {

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration GET_TIMEOUT = Duration.ofSeconds(10);
  private static final String TOKEN_HINT =
      " (run the command as the node's user on its machine, or see --token-file)";

  /** A client for a node on this machine, with the token in its file if it has one. */
  public static AdminClient local(HostPort admin) {
    var address = new AdminAddress(false, admin);
    String token = address.resolved().flatMap(TokenFile::find).orElse("");
    return new AdminClient(address, token, Optional.empty());
  }

  public JsonElement get(String path) {
    return request("GET", path, "", GET_TIMEOUT);
  }

  public <T> List<T> rows(String path, Class<T> type) {
    var rows = new ArrayList<T>();
    forEachRow(path, row -> rows.add(Json.read(row, type)));
    return rows;
  }

  /**
   * Parses one row at a time, because the tree of a long list is ten times as large as its text.
   */
  public void forEachRow(String path, Consumer<JsonElement> action) {
    var _ = getPage(path, "", action);
  }

  /**
   * Returns the header with the next page, or empty.
   *
   * @param member the key of the rows if the response is an object, or empty
   */
  String getPage(String path, String member, Consumer<JsonElement> action) {
    return connect(
        "GET",
        path,
        GET_TIMEOUT,
        connection -> {
          if (member.isEmpty()) {
            readRows(body(connection), action);
          } else {
            read(connection).getAsJsonObject().getAsJsonArray(member).forEach(action);
          }
          return Objects.requireNonNullElse(connection.getHeaderField("Link"), "");
        });
  }

  private static void readRows(InputStream body, Consumer<JsonElement> action) throws IOException {
    try (var reader = new JsonReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
      if (reader.peek() != JsonToken.BEGIN_ARRAY) {
        throw new IOException("no list");
      }
      var rows = AdminGson.COMPACT.getAdapter(JsonElement.class);
      reader.beginArray();
      while (reader.hasNext()) {
        action.accept(rows.read(reader));
      }
      body.transferTo(OutputStream.nullOutputStream()); // so that the connection can be used again
    }
  }

  public <T> T value(String path, Class<T> type) {
    return Json.read(get(path), type);
  }

  /** Empty if the node has no such route. */
  public <T> Optional<T> find(String path, Class<T> type) {
    return connect(
        "GET",
        path,
        GET_TIMEOUT,
        connection ->
            connection.getResponseCode() == HttpURLConnection.HTTP_NOT_FOUND
                ? Optional.empty()
                : Optional.of(Json.read(read(connection), type)));
  }

  /** The body of a GET that is not JSON. The caller closes it. */
  public InputStream download(String path, Duration timeout) {
    return connect("GET", path, timeout, AdminClient::body);
  }

  private static InputStream body(HttpURLConnection connection) throws IOException {
    if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
      var _ = read(connection);
    }
    return connection.getInputStream();
  }

  /** Writes a body that is not JSON. */
  public interface Upload {
    void writeTo(OutputStream out) throws IOException;
  }

  public JsonElement upload(String path, Upload body, Duration timeout) {
    return connect(
        "POST",
        path,
        timeout,
        connection -> {
          connection.setDoOutput(true);
          connection.setChunkedStreamingMode(64 << 10);
          connection.setRequestProperty("Content-Type", "application/octet-stream");
          body.writeTo(connection.getOutputStream());
          return read(connection);
        });
  }

  public JsonElement request(String method, String path, String body, Duration timeout) {
    return connect(
        method,
        path,
        timeout,
        connection -> {
          if (!body.isEmpty()) {
            connection.setDoOutput(true);
            connection.setRequestProperty("Content-Type", "application/json");
            connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
          }
          return read(connection);
        });
  }

  private interface Exchange<T> {
    T on(HttpURLConnection connection) throws IOException;
  }

  private <T> T connect(String method, String path, Duration timeout, Exchange<T> exchange) {
    try {
      var connection = (HttpURLConnection) URI.create(address + path).toURL().openConnection();
      if (connection instanceof HttpsURLConnection tls) {
        certificates.ifPresent(present -> trust(tls, present));
      }
      connection.setRequestMethod(method);
      connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
      connection.setReadTimeout((int) timeout.toMillis());
      connection.setRequestProperty("Roster-Route", "own"); // a module may have the same path
      if (!token.isEmpty()) {
        connection.setRequestProperty("Authorization", "Bearer " + token);
      }
      return exchange.on(connection);
    } catch (SSLHandshakeException e) {
      throw CommandFailure.failed(
          "expected a certificate of the cluster's authority from "
              + address
              + " (see --certs), got: "
              + reason(e));
    } catch (SSLException e) {
      throw CommandFailure.failed(
          "expected TLS at " + address + ", got: something else (try http://" + address.at() + ")");
    } catch (JsonSyntaxException | MalformedJsonException e) {
      throw CommandFailure.failed(
          "expected a node's admin port at " + address + " (see --admin), got: no JSON");
    } catch (IOException e) {
      throw CommandFailure.failed(
          "expected a node's admin port at " + address + " (see --admin), got: " + reason(e));
    }
  }

  /** The URL of the status page. Browsers do not send the fragment with the token. */
  public String page() {
    return address + "/" + (token.isEmpty() ? "" : "#token=" + segment(token));
  }

  /** Encodes {@code text} as one path segment. */
  public static String segment(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /** The authority signs only for this cluster, so host names need not be verified. */
  private static void trust(HttpsURLConnection connection, Certificates certificates) {
    connection.setSSLSocketFactory(certificates.context().getSocketFactory());
    connection.setHostnameVerifier((_, session) -> Certificates.isNode(session));
  }

  private static JsonElement read(HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    var stream = status < 400 ? connection.getInputStream() : connection.getErrorStream();
    try (var body = stream == null ? InputStream.nullInputStream() : stream) {
      var json = JsonParser.parseString(new String(body.readAllBytes(), StandardCharsets.UTF_8));
      if (status / 100 == 2) {
        return json;
      }
      var reason =
          json instanceof JsonObject object && object.has("error")
              ? object.get("error").getAsString()
              : "status " + status;
      throw CommandFailure.failed(status == 401 ? reason + TOKEN_HINT : reason);
    }
  }

  private static String reason(IOException e) {
    return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
  }
}
