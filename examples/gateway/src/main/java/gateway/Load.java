package gateway;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Sends requests for ten sessions to each of the given gateways, until it is stopped. It exits with
 * 1 if a session gives out a number twice, as it would after a stale write.
 */
public final class Load {
  private static final int SESSIONS = 10;
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<String, BitSet> numbers = new HashMap<>();

  public static void main(String[] gateways) {
    var load = new Load();
    for (String gateway : gateways) {
      new Thread(() -> load.run(gateway)).start();
    }
  }

  private void run(String gateway) {
    try {
      while (true) {
        send(gateway, "s" + ThreadLocalRandom.current().nextInt(SESSIONS));
        Thread.sleep(PAUSE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void send(String gateway, String session) throws InterruptedException {
    var request =
        HttpRequest.newBuilder(
                URI.create("http://" + gateway + "/sessions/" + session + "/requests"))
            .POST(HttpRequest.BodyPublishers.noBody())
            .timeout(TIMEOUT)
            .build();
    try {
      HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
      switch (response.statusCode()) {
        case 200 -> remember(session, Integer.parseInt(response.body()));
        case 503 -> System.out.println(gateway + ": " + response.body());
        default -> fail("expected 200 or 503 from " + gateway + ", got: " + response.body());
      }
    } catch (IOException e) {
      System.out.println(gateway + ": " + e); // it is down or paused
    }
  }

  private synchronized void remember(String session, int number) {
    BitSet seen = numbers.computeIfAbsent(session, _ -> new BitSet());
    if (seen.get(number)) {
      fail("session " + session + " gave out the number " + number + " twice");
    }
    seen.set(number);
  }

  private static void fail(String message) {
    System.err.println(message);
    System.exit(1);
  }
}
