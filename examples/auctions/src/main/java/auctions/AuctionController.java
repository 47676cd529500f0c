package auctions;

import static org.springframework.http.HttpStatus.ACCEPTED;
import static org.springframework.http.HttpStatus.BAD_REQUEST;
import static org.springframework.http.HttpStatus.CONFLICT;
import static org.springframework.http.HttpStatus.NOT_FOUND;
import static org.springframework.http.HttpStatus.PAYMENT_REQUIRED;
import static org.springframework.http.HttpStatus.SERVICE_UNAVAILABLE;

import io.roster.core.server.CallException;
import io.roster.worker.WorkerRef;
import io.roster.worker.Workers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

@RestController
record AuctionController(Workers workers) {

  @GetMapping("/wallets/{id}")
  long balance(@PathVariable String id) {
    return workers.worker(Wallet.TYPE, checkId(id)).call(Wallet.Balance::new);
  }

  @PostMapping("/wallets/{id}/deposits")
  Wallet.Receipt deposit(
      @PathVariable String id,
      @RequestParam long cents,
      @RequestHeader("Idempotency-Key") Optional<String> key) {
    checkCents(cents);
    return wallet(id, key).call(reply -> new Wallet.Deposit(cents, reply));
  }

  @PutMapping("/auctions/{id}")
  Auction.Lot open(
      @PathVariable String id,
      @RequestParam String seller,
      @RequestParam String item,
      @RequestParam Instant closesAt) {
    var left = Duration.between(Instant.now(), closesAt);
    check(left.isPositive() && left.toDays() < 365, "a closing time within the next 365 days");
    check(!item.isBlank() && item.length() <= 200, "an item of 1 to 200 characters");
    var lot = new Auction.Lot(checkId(seller), item, closesAt);
    boolean opened = workers.worker(Auction.TYPE, checkId(id)).call(r -> new Auction.Open(lot, r));
    if (!opened) {
      throw new ResponseStatusException(CONFLICT, "another auction has this id");
    }
    return lot;
  }

  @GetMapping("/auctions")
  List<String> openAuctions(@RequestParam Optional<String> after) {
    String last = after.map(AuctionController::checkId).orElse("");
    return workers.idsTagged(Auction.TYPE, Auction.OPEN_TAG, last, 100);
  }

  @GetMapping("/auctions/{id}")
  Auction.State auction(@PathVariable String id) {
    checkExists(id);
    return workers.worker(Auction.TYPE, id).call(Auction.Get::new);
  }

  @PostMapping("/auctions/{id}/bids")
  ResponseEntity<Wallet.Receipt> bid(
      @PathVariable String id,
      @RequestParam String bidder,
      @RequestParam long cents,
      @RequestHeader("Idempotency-Key") Optional<String> key) {
    checkCents(cents);
    checkExists(id);
    Wallet.Receipt receipt = wallet(bidder, key).call(reply -> new Wallet.Bid(id, cents, reply));
    return ResponseEntity.status(receipt.booked() ? ACCEPTED : PAYMENT_REQUIRED).body(receipt);
  }

  @GetMapping("/auctions/{id}/live")
  SseEmitter live(@PathVariable String id) throws IOException {
    checkExists(id);
    var events = new SseEmitter();
    events.send(SseEmitter.event().comment("subscribed"));
    var subscription =
        workers.subscribe(Auction.topic(id), Auction.State.class, state -> emit(events, state));
    events.onCompletion(subscription::close);
    events.onTimeout(events::complete);
    return events;
  }

  private static void emit(SseEmitter events, Auction.State state) {
    try {
      events.send(state);
      if (!state.open()) {
        events.complete();
      }
    } catch (IOException _) {
      // The client has gone. Spring completes the emitter, which closes the subscription.
    }
  }

  @ExceptionHandler
  ProblemDetail noReply(CallException e) {
    return ProblemDetail.forStatusAndDetail(SERVICE_UNAVAILABLE, e.getMessage());
  }

  private WorkerRef<Wallet.Message> wallet(String id, Optional<String> key) {
    key.ifPresent(it -> check(it.matches("[!-~]{1,255}"), "a key of 1 to 255 ASCII characters"));
    var wallet = workers.worker(Wallet.TYPE, checkId(id));
    return key.map(wallet::withKey).orElse(wallet);
  }

  private void checkExists(String auction) {
    if (!workers.exists(Auction.TYPE, checkId(auction))) {
      throw new ResponseStatusException(NOT_FOUND, "no auction has this id");
    }
  }

  private static String checkId(String id) {
    check(id.matches("[\\w-]{1,64}"), "an id of 1 to 64 letters, digits, '_' or '-'");
    return id;
  }

  private static void checkCents(long cents) {
    check(cents >= 1 && cents <= 1_000_000_000, "1 to 1000000000 cents");
  }

  private static void check(boolean valid, String expected) {
    if (!valid) {
      throw new ResponseStatusException(BAD_REQUEST, "expected " + expected);
    }
  }
}
