package services;

import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@RestController
@Profile("caller")
class CallerController {

  private final RestClient hello;

  CallerController(RestClient.Builder clients) {
    hello = clients.baseUrl("http://hello").build();
  }

  /** Sends a POST, because the JDK's HTTP client would repeat a GET by itself. */
  @GetMapping("/")
  String call() {
    return hello.post().uri("/greetings").retrieve().body(String.class);
  }
}
