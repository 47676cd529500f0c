package services;

import jakarta.servlet.ServletRequest;
import org.springframework.context.annotation.Profile;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
@Profile("!caller")
class HelloController {

  @PostMapping("/greetings")
  String greet(ServletRequest request) {
    return "hello from " + request.getLocalPort() + "\n";
  }
}
