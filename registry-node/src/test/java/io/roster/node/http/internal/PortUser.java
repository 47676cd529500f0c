package io.roster.node.http.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.roster.node.config.HostPort;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.HashMap;
import java.util.Map;

/** A program that uses the HTTP port or the admin port with these headers. */
record PortUser(HttpClient client, String base, Map<String, String> headers) {

  record Response(int status, String text) {
    JsonObject json() {
      return JsonParser.parseString(text).getAsJsonObject();
    }

    /** The value of a key in a successful response. */
    JsonElement get(String key) {
      assertThat(status).as(text).isBetween(200, 202);
      return json().get(key);
    }

    void isFailure(int expected, String code, boolean mayHaveRun) {
      assertThat(status + " " + json().get("code") + " " + json().get("mayHaveRun"))
          .as(text)
          .isEqualTo("%s \"%s\" %s", expected, code, mayHaveRun);
    }

    void isRefusal(int expected, String code) {
      isFailure(expected, code, false);
    }
  }

  static PortUser of(HttpClient client, InetSocketAddress address) {
    return new PortUser(client, "http://" + HostPort.of(address), Map.of());
  }

  PortUser with(String header, String value) {
    var all = new HashMap<>(headers);
    all.put(header, value);
    return new PortUser(client, base, all);
  }

  PortUser withToken(String token) {
    return with("Authorization", "Bearer " + token);
  }

  Response send(String request) {
    return send(request, "");
  }

  Response send(String request, String body) {
    return send(request, BodyPublishers.ofString(body));
  }

  Response send(String request, HttpRequest.BodyPublisher body) {
    var response = client.sendAsync(build(request, body), BodyHandlers.ofString()).join();
    return new Response(response.statusCode(), response.body().strip());
  }

  /** {@code request} is a method and a path. */
  HttpRequest build(String request, HttpRequest.BodyPublisher body) {
    String[] words = request.split(" ", 2);
    var builder =
        HttpRequest.newBuilder(URI.create(base + words[1]))
            .version(HttpClient.Version.HTTP_1_1)
            .method(words[0], body);
    headers.forEach(builder::header);
    return builder.build();
  }
}
