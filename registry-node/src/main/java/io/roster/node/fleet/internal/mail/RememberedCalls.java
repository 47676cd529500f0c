package io.roster.node.fleet.internal.mail;

import io.roster.core.identity.Alias;
import io.roster.net.internal.mail.OnceCall;
import io.roster.net.internal.mail.Packed;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The exactly-once calls that a worker has applied. A call stays until its caller's next one shows
 * that it is over. A mark then stands for it, until no attempt can be accepted any more.
 */
public record RememberedCalls(List<Call> calls, List<Mark> marks) {

  static final RememberedCalls NONE = new RememberedCalls(List.of(), List.of());
  static final int COUNT_MAX = 100_000;

  private static final int WAITING_MAX = 64;

  /**
   * An applied call.
   *
   * @param keyMillis until when the key counts; zero without a key
   * @param waiting until the worker replies: the address that it has, and then those of repeats
   * @param reply absent while it waits, if the reply has no codec, and if the worker has ended
   * @param request the fingerprint of the message; zero without a key, or if it is unknown
   */
  public record Call(
      long caller,
      long number,
      long untilMillis,
      String key,
      long keyMillis,
      List<Alias> waiting,
      Optional<Packed> reply,
      long request) {

    boolean hasOtherRequest(long fingerprint) {
      return request != 0 && fingerprint != 0 && request != fingerprint;
    }

    boolean isOf(OnceCall call) {
      return caller == call.caller() && number == call.number();
    }

    boolean isAskedAt(Alias address) {
      return !waiting.isEmpty() && waiting.getFirst().equals(address);
    }

    Call replied(Optional<Packed> value) {
      return new Call(caller, number, untilMillis, key, keyMillis, List.of(), value, request);
    }

    Call awaitedBy(Alias repeat) {
      var all = new ArrayList<>(waiting);
      all.add(repeat);
      if (all.size() > WAITING_MAX) {
        all.remove(1);
      }
      return new Call(
          caller, number, untilMillis, key, keyMillis, List.copyOf(all), reply, request);
    }
  }

  /** Until when a call's key counts, and the fingerprint of its request. */
  record Key(long untilMillis, long request) {
    static final Key NONE = new Key(0, 0);
  }

  /** A caller's calls below {@code floor} are over, except for those in {@code open}. */
  public record Mark(long caller, long floor, List<Long> open, long untilMillis) {

    boolean covers(long otherCaller, long number) {
      return otherCaller == caller && number < floor && !open.contains(number);
    }

    /** What is over by either mark. */
    Mark join(Mark other) {
      Mark high = other.floor > floor ? other : this;
      Mark low = other.floor > floor ? this : other;
      var rest = high.open.stream().filter(number -> !low.covers(caller, number)).toList();
      return new Mark(caller, high.floor, rest, Math.max(untilMillis, other.untilMillis));
    }
  }

  /** The time from which every node refuses the attempts of a call. */
  private static long forgetMillis(OnceCall call) {
    return call.deadlineMillis() + 2 * Mail.SKEW_MILLIS;
  }

  /** The call itself, or else one with its key. */
  Optional<Call> find(OnceCall call, long nowMillis) {
    Call sameKey = null;
    for (Call known : calls) {
      if (known.isOf(call)) {
        return Optional.of(known);
      }
      if (nowMillis < known.keyMillis && known.key.equals(call.key())) {
        sameKey = known;
      }
    }
    return Optional.ofNullable(sameKey);
  }

  Optional<Call> askedAt(Alias address) {
    for (Call known : calls) {
      if (known.isAskedAt(address)) {
        return Optional.of(known);
      }
    }
    return Optional.empty();
  }

  /** Why a call that is not remembered must not run. */
  Optional<String> refusal(OnceCall call, long nowMillis) {
    long rest = call.deadlineMillis() - nowMillis;
    if (call.deadlineMillis() < nowMillis - Mail.SKEW_MILLIS
        || rest > OnceCall.SPAN_MAX.toMillis() + Mail.SKEW_MILLIS) {
      return Optional.of(
          "expected clocks that differ by less than a minute, got: a call with the deadline %s at %s"
              .formatted(
                  Instant.ofEpochMilli(call.deadlineMillis()), Instant.ofEpochMilli(nowMillis)));
    }
    for (Mark mark : marks) {
      if (mark.covers(call.caller(), call.number())) {
        return Optional.of("its caller no longer waits");
      }
    }
    return Optional.empty();
  }

  /** Adds a call that waits for its reply, and forgets those that are over. */
  RememberedCalls with(OnceCall call, Key key, long nowMillis) {
    return add(call, key, List.of(call.replyTo().alias()), Optional.empty(), nowMillis);
  }

  /** Adds a call that has its reply without having had an effect. Its key does not count. */
  RememberedCalls withAnswered(OnceCall call, Optional<Packed> reply, long nowMillis) {
    return calls.size() < COUNT_MAX ? add(call, Key.NONE, List.of(), reply, nowMillis) : this;
  }

  /** Whether an attempt of {@code call} could still run when the key of {@code known} is gone. */
  boolean outlastsKey(OnceCall call, Call known, long nowMillis) {
    return !known.isOf(call)
        && known.keyMillis < forgetMillis(call)
        && calls.size() < COUNT_MAX
        && refusal(call, nowMillis).isEmpty();
  }

  /** Adds a call that shares the reply of another one with its key. */
  RememberedCalls withCopy(OnceCall call, Call known, long nowMillis) {
    return add(call, Key.NONE, known.waiting.stream().limit(1).toList(), known.reply, nowMillis);
  }

  private RememberedCalls add(
      OnceCall call, Key key, List<Alias> waiting, Optional<Packed> reply, long nowMillis) {
    long until = forgetMillis(call);
    var mark = new Mark(call.caller(), call.floor(), List.copyOf(call.open()), until);
    var nextMarks = new ArrayList<Mark>(marks.size() + 1);
    for (Mark known : marks) {
      if (known.caller == call.caller()) {
        mark = mark.join(known);
      } else if (nowMillis < known.untilMillis) {
        nextMarks.add(known);
      }
    }
    nextMarks.add(mark);
    var next = new ArrayList<Call>(calls.size() + 1);
    for (Call known : calls) {
      if (nowMillis < known.keyMillis
          || (nowMillis < known.untilMillis && !mark.covers(known.caller, known.number))) {
        next.add(known);
      }
    }
    String text = key.untilMillis == 0 ? "" : call.key();
    next.add(
        new Call(
            call.caller(),
            call.number(),
            until,
            text,
            key.untilMillis,
            waiting,
            reply,
            key.request));
    return new RememberedCalls(List.copyOf(next), List.copyOf(nextMarks));
  }

  RememberedCalls withoutExpired(long nowMillis) {
    return new RememberedCalls(
        calls.stream().filter(it -> nowMillis < Math.max(it.untilMillis, it.keyMillis)).toList(),
        marks.stream().filter(it -> nowMillis < it.untilMillis).toList());
  }

  /** For a deleted worker: the next one with its id knows nothing of the replies that it owed. */
  RememberedCalls withoutWaiting() {
    return new RememberedCalls(calls.stream().map(it -> it.replied(it.reply)).toList(), marks);
  }

  RememberedCalls replacing(Call known, Call next) {
    return new RememberedCalls(Mail.replace(calls, known, Optional.of(next)), marks);
  }

  /** When the last of it may be forgotten; zero if there is nothing. */
  long untilMillis() {
    long until = 0;
    for (Call call : calls) {
      until = Math.max(until, call.keyMillis);
    }
    for (Mark mark : marks) {
      until = Math.max(until, mark.untilMillis);
    }
    return until;
  }
}
