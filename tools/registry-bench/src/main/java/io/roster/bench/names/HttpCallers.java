package io.roster.bench.names;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.io.CharStreams;
import com.google.gson.JsonParser;
import io.roster.bench.Harness;
import io.roster.bench.load.Requests;
import io.roster.core.identity.NodeName;
import io.roster.node.http.internal.HttpSocket;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/**
 * A JVM that posts JSON on persistent connections. It uses plain sockets, because the cost of a
 * full client on the same cores would hide the difference between two routes.
 */
final class HttpCallers {

  static final int CONNECTIONS = 64;
  private static final String LENGTH = "Content-Length: ";

  private HttpCallers() {}

  /** Opens the bare route, on the same kind of server as the HTTP port, and returns its port. */
  static int openEcho(NodeName node) throws IOException {
    var bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return new HttpSocket(bind, Optional.empty())
        .open(
            "echo",
            node,
            "the bare route",
            config ->
                config.routes.post(
                    "/echo", it -> it.result(JsonParser.parseString(it.body()).toString())))
        .port();
  }

  /**
   * Arguments: a token, the HTTP port, that of the bare route, and the names of a local and a
   * remote server.
   */
  public static void main(String[] arguments) throws IOException {
    String token = arguments[0];

    var requests = new Requests();
    requests.on("echo", time -> rate(arguments[2], "/echo", token, time));
    requests.on("local", time -> rate(arguments[1], call(arguments[3]), token, time));
    requests.on("remote", time -> rate(arguments[1], call(arguments[4]), token, time));
    requests.serve("");
  }

  private static String call(String name) {
    return "/v1/names/" + name + "/" + NamesNode.GET;
  }

  private static double rate(String port, String path, String token, String time)
      throws InterruptedException {
    byte[] request =
        String.join(
                "\r\n",
                "POST " + path + " HTTP/1.1",
                "Host: localhost",
                "Authorization: Bearer " + token,
                "Content-Type: application/json",
                LENGTH + 2,
                "",
                "{}")
            .getBytes(US_ASCII);
    var replies = new LongAdder();
    long begun = System.nanoTime();
    long end = begun + Duration.parse(time).toNanos();
    Harness.runThreads(
        CONNECTIONS,
        _ -> {
          try (var socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(port))) {
            var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
            do {
              socket.getOutputStream().write(request);
              readResponse(in);
              replies.increment();
            } while (System.nanoTime() - end < 0);
          }
        });
    return replies.sum() / Harness.secondsSince(begun);
  }

  private static void readResponse(BufferedReader in) throws IOException {
    String status = in.readLine();
    int length = -1;
    for (String line = status; line != null && !line.isEmpty(); line = in.readLine()) {
      if (line.startsWith(LENGTH)) {
        length = Integer.parseInt(line.substring(LENGTH.length()));
      }
    }
    if (!"HTTP/1.1 200 OK".equals(status) || length < 0) {
      throw new IOException("expected status 200 and a length, got: " + status);
    }
    CharStreams.skipFully(in, length);
  }
}
