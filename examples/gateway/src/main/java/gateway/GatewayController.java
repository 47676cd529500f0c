package gateway;

import io.roster.core.server.CallException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
record GatewayController(Sessions sessions, Ledger ledger) {

  @PostMapping("/sessions/{id}/requests")
  long count(@PathVariable String id) {
    if (!id.matches("[\\w-]{1,64}")) {
      throw new ResponseStatusException(
          HttpStatus.BAD_REQUEST, "expected an id of 1 to 64 letters, digits, '_' or '-'");
    }
    return switch (sessions.count(id)) {
      case Session.Counted(long number) -> number;
      case Session.Superseded() ->
          throw new ResponseStatusException(
              HttpStatus.SERVICE_UNAVAILABLE, "the session has moved to another gateway");
    };
  }

  @GetMapping("/report")
  ResponseEntity<Ledger.Report> report() {
    return ResponseEntity.of(ledger.report());
  }

  @ExceptionHandler
  ProblemDetail noReply(CallException e) {
    return ProblemDetail.forStatusAndDetail(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage());
  }
}
