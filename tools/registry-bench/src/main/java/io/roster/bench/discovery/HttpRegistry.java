package io.roster.bench.discovery;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.gson.JsonParser;
import io.roster.bench.Harness;
import io.roster.bench.load.NameRounds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Base64;

/**
 * A lease that is used over HTTP, with a new connection for each request. It uses plain sockets,
 * because a full client in a cold JVM would take longer than the servers.
 */
public interface HttpRegistry {
  String PREFIX = "light/";

  /** Throws if the name is taken. */
  void register(int port, String name) throws IOException;

  void unregister(int port, String name) throws IOException;

  /** Opens a lease of an hour on Roster. */
  static HttpRegistry roster(int first, String token) throws IOException {
    String bearer = "Authorization: Bearer " + token + "\r\n";
    String lease = field(send(first, "POST /v1/lease?ttlMs=3600000", bearer, ""), "lease");
    String headers = bearer + "Roster-Lease: " + lease + "\r\n";
    String body = "{\"metadata\":{\"at\":\"" + ServiceClient.ADDRESS + "\"}}";
    return new HttpRegistry() {
      @Override
      public void register(int port, String name) throws IOException {
        var _ = send(port, "PUT /v1/names/" + name.replace("/", "%2F"), headers, body);
      }

      @Override
      public void unregister(int port, String name) throws IOException {
        var _ = send(port, "DELETE /v1/names/" + name.replace("/", "%2F"), headers, "");
      }
    };
  }

  /** Opens a lease of an hour on etcd's JSON gateway. */
  static HttpRegistry etcd(int first) throws IOException {
    String lease = field(send(first, "POST /v3/lease/grant", "", "{\"TTL\":3600}"), "ID");
    String create =
        """
        {"compare":[{"key":"<name>","target":"VERSION","version":0}],
         "success":[{"request_put":{"key":"<name>","value":"%s","lease":"%s"}}]}
        """
            .formatted(base64(ServiceClient.ADDRESS), lease);
    return new HttpRegistry() {
      @Override
      public void register(int port, String name) throws IOException {
        String reply = send(port, "POST /v3/kv/txn", "", create.replace("<name>", base64(name)));
        var _ = NameRounds.require(reply.contains("\"succeeded\""), name); // left out if false
      }

      @Override
      public void unregister(int port, String name) throws IOException {
        var _ = send(port, "POST /v3/kv/deleterange", "", "{\"key\":\"" + base64(name) + "\"}");
      }
    };
  }

  /** Returns the whole response from a port on loopback. Throws unless it is a success. */
  static String send(int port, String route, String headers, String body) throws IOException {
    String request =
        String.join(
            "\r\n",
            route + " HTTP/1.1",
            "Host: localhost",
            "Connection: close",
            "Content-Length: " + body.length(),
            headers,
            body);
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout((int) Harness.TIMEOUT.toMillis());
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      var response = new String(socket.getInputStream().readAllBytes(), US_ASCII);
      if (!response.startsWith("HTTP/1.1 2")) {
        throw new IOException("expected " + route + " to succeed, got: " + response);
      }
      return response;
    }
  }

  private static String field(String response, String key) {
    String json = response.substring(response.indexOf('{'), response.lastIndexOf('}') + 1);
    return JsonParser.parseString(json).getAsJsonObject().get(key).getAsString();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(US_ASCII));
  }
}
