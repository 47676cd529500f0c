package io.roster.demo.load;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.demo.chat.ChatLog;
import io.roster.demo.chat.ChatLog.Tally;
import io.roster.demo.chat.ChatRoom;
import io.roster.demo.chat.ChatRoom.Receipt;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Posts to one room, each post as soon as the previous one is acknowledged. One thread at a time
 * posts; any thread may read the progress.
 */
public final class Sender {

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final Rooms rooms;
  private final String room;
  private final String name;
  private final Supplier<Duration> patience;

  private long sent;
  private long attempts;
  private long retried;
  private String lastFailure = "";
  private volatile Tally acknowledged = Tally.NONE;
  private volatile String node = "";
  private volatile Optional<CallFailure> refusal = Optional.empty();

  /** The sender gives up if one post is not acknowledged within {@code patience}. */
  Sender(Rooms rooms, String room, String name, Supplier<Duration> patience) {
    this.rooms = rooms;
    this.room = room;
    this.name = name;
    this.patience = patience;
  }

  /** Returns false, now and for all later posts, if the sender has given up. */
  boolean post(String line) {
    if (sent > acknowledged.posts()) {
      return false;
    }
    long number = ++sent;
    lastFailure = "";
    Optional<Receipt> receipt =
        retry(
            () ->
                rooms.call(
                    room, reply -> new ChatRoom.Post(name, number, ++attempts, line, reply)));
    retried += lastFailure.isEmpty() ? 0 : 1;
    if (receipt.isEmpty() || receipt.get().stored() < number) {
      receipt.ifPresent(it -> lastFailure = "the room has only " + it.stored() + " posts");
      return false;
    }
    node = receipt.get().node();
    acknowledged = acknowledged.with(line);
    return true;
  }

  /** Compares the room with what it has acknowledged. A room that does not reply has lost all. */
  Account account() {
    var problem = "room %s, post %d of %s: %s".formatted(room, sent, name, lastFailure);
    var stored =
        this.<ChatLog>retry(() -> rooms.call(room, ChatRoom.Read::new))
            .map(log -> log.of(name))
            .orElse(Tally.NONE);
    return Account.of(sent, retried, acknowledged, stored, problem);
  }

  /** Returns the first reply. No reply is stale, so a room that lacks a post has lost it. */
  private <R> Optional<R> retry(Supplier<CallResult<R>> call) {
    long began = System.nanoTime();
    while (true) {
      switch (call.get()) {
        case CallResult.Replied<R>(R reply) -> {
          refusal = Optional.empty();
          return Optional.of(reply);
        }
        case CallResult.Failed<R>(CallFailure failure) -> {
          refusal = Optional.of(failure).filter(CallFailure::certainlyNotRun);
          lastFailure = failure.toString();
        }
      }
      if (System.nanoTime() - began >= patience.get().toNanos()
          || Thread.currentThread().isInterrupted()) {
        return Optional.empty();
      }
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
    }
  }

  /** The failure of the latest call, if that call has certainly not run. */
  public Optional<CallFailure> refusal() {
    return refusal;
  }

  public String room() {
    return room;
  }

  public long acknowledged() {
    return acknowledged.posts();
  }

  /** The node that acknowledged the latest post; empty before the first. */
  public String node() {
    return node;
  }
}
