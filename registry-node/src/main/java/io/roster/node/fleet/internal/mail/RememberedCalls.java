package io.roster.node.fleet.internal.mail;

import static java.util.Comparator.comparing;
import static java.util.Comparator.comparingLong;

import io.roster.core.identity.Alias;
import io.roster.net.internal.mail.OnceCall;
import io.roster.net.internal.mail.Packed;
import io.roster.node.fleet.internal.mail.IndexedList.Index;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The exactly-once calls that a worker has applied. A call stays until its caller's next one shows
 * that it is over. A mark then stands for it, until no attempt can be accepted any more.
 *
 * <p>A first attempt that only replies leaves no entry. A repeat always does, or a delayed first
 * attempt could run after it.
 */
public record RememberedCalls(List<Call> calls, List<Mark> marks) {

  private static final Index<Call> BY_END =
      new Index<>(
          comparingLong(Call::endMillis)
              .thenComparingLong(Call::caller)
              .thenComparingLong(Call::number));
  private static final Index<Call> OPEN =
      new Index<>(
          it -> it.untilMillis != 0, comparingLong(Call::caller).thenComparingLong(Call::number));
  private static final Index<Call> BY_KEY =
      new Index<>(
          it -> it.keyMillis != 0, comparing(Call::key).thenComparingLong(it -> -it.keyMillis));
  private static final Index<Call> WAITING =
      new Index<>(it -> !it.waiting.isEmpty(), comparingLong(it -> it.waiting.getFirst().id()));
  static final IndexedList.Kind<Call> CALLS =
      new IndexedList.Kind<>(
          it -> it.key.length() + it.reply.map(Packed::bytes).orElse(0),
          List.of(BY_END, OPEN, BY_KEY, WAITING));

  private static final Index<Mark> BY_CALLER = new Index<>(comparingLong(Mark::caller));
  private static final Index<Mark> BY_TIME = new Index<>(comparingLong(Mark::untilMillis));
  static final IndexedList.Kind<Mark> MARKS =
      new IndexedList.Kind<>(_ -> 0, List.of(BY_CALLER, BY_TIME));

  static final RememberedCalls NONE = new RememberedCalls(CALLS.of(List.of()), MARKS.of(List.of()));
  static final int COUNT_MAX = 125_000;

  private static final int WAITING_MAX = 64;

  /**
   * An applied call.
   *
   * @param untilMillis zero once a mark stands for it, and it stays only for its key
   * @param keyMillis until when the key counts; zero without a key
   * @param waiting until the worker replies: the address that it has, and then those of repeats
   * @param reply absent while it waits, if the reply has no codec, and if the worker has ended
   * @param request the fingerprint of the message; zero without a key, or if a release has stored
   *     none
   * @param callersRequest see {@link OnceCall#fingerprint}
   */
  public record Call(
      long caller,
      long number,
      long untilMillis,
      String key,
      long keyMillis,
      List<Alias> waiting,
      Optional<Packed> reply,
      long request,
      long callersRequest) {

    long endMillis() {
      return Math.max(untilMillis, keyMillis);
    }

    Call closed() {
      return new Call(caller, number, 0, key, keyMillis, waiting, reply, request, callersRequest);
    }

    /** A node or client of release 7 leaves only the {@code fingerprint} from the worker's node. */
    boolean hasOtherRequest(OnceCall call, long fingerprint) {
      if (callersRequest != 0 && call.fingerprint() != 0) {
        return !call.hasSameRequestAs(callersRequest);
      }
      return request != 0 && request != fingerprint;
    }

    boolean isOf(OnceCall call) {
      return caller == call.caller() && number == call.number();
    }

    boolean isAskedAt(Alias address) {
      return !waiting.isEmpty() && waiting.getFirst().equals(address);
    }

    Call replied(Optional<Packed> value) {
      return new Call(
          caller, number, untilMillis, key, keyMillis, List.of(), value, request, callersRequest);
    }

    Call awaitedBy(Alias repeat) {
      var all = new ArrayList<>(waiting);
      all.add(repeat);
      if (all.size() > WAITING_MAX) {
        all.remove(1);
      }
      return new Call(
          caller,
          number,
          untilMillis,
          key,
          keyMillis,
          List.copyOf(all),
          reply,
          request,
          callersRequest);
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

    /** Zero for its caller's calls below the floor. */
    private int locate(Call call) {
      return call.caller == caller && call.number >= floor ? 1 : Long.compare(call.caller, caller);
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
    IndexedList<Call> all = CALLS.of(calls);
    return all.find(
            OPEN,
            it ->
                it.caller == call.caller()
                    ? Long.compare(it.number, call.number())
                    : Long.compare(it.caller, call.caller()))
        .or(
            () ->
                all.find(BY_KEY, it -> it.key.compareTo(call.key()))
                    .filter(it -> nowMillis < it.keyMillis));
  }

  List<Call> askedAt(Alias address) {
    List<Call> found =
        CALLS
            .of(calls)
            .range(WAITING, it -> Long.compare(it.waiting.getFirst().id(), address.id()));
    return found.isEmpty() ? found : found.stream().filter(it -> it.isAskedAt(address)).toList();
  }

  private Optional<Mark> markOf(OnceCall call) {
    return MARKS.of(marks).find(BY_CALLER, it -> Long.compare(it.caller, call.caller()));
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
    return markOf(call)
        .filter(mark -> mark.covers(call.caller(), call.number()))
        .map(_ -> "its caller no longer waits");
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
    var own = new Mark(call.caller(), call.floor(), List.copyOf(call.open()), until);
    Optional<Mark> earlier = markOf(call);
    Mark mark = earlier.map(own::join).orElse(own);
    IndexedList<Call> next = CALLS.of(calls);
    for (Call known : next.range(OPEN, mark::locate)) {
      if (mark.covers(known.caller, known.number)) {
        next =
            next.replacing(
                known,
                nowMillis < known.keyMillis ? Optional.of(known.closed()) : Optional.empty());
      }
    }
    String text = key.untilMillis == 0 ? "" : call.key();
    var added =
        new Call(
            call.caller(),
            call.number(),
            until,
            text,
            key.untilMillis,
            waiting,
            reply,
            key.request,
            key.untilMillis == 0 ? 0 : call.fingerprint());
    var rest =
        new RememberedCalls(next, MARKS.of(marks).put(earlier, mark)).withoutExpired(nowMillis);
    return new RememberedCalls(CALLS.of(rest.calls).plus(added), rest.marks);
  }

  RememberedCalls withoutExpired(long nowMillis) {
    IndexedList<Call> allCalls = CALLS.of(calls);
    IndexedList<Mark> allMarks = MARKS.of(marks);
    return new RememberedCalls(
        allCalls.minus(allCalls.range(BY_END, it -> it.endMillis() <= nowMillis ? 0 : 1)),
        allMarks.minus(allMarks.range(BY_TIME, it -> it.untilMillis <= nowMillis ? 0 : 1)));
  }

  /** For a deleted worker: the next one with its id knows nothing of the replies that it owed. */
  RememberedCalls withoutWaiting() {
    RememberedCalls rest = this;
    for (Call known : CALLS.of(calls).by(WAITING)) {
      rest = rest.replacing(known, known.replied(known.reply));
    }
    return rest;
  }

  RememberedCalls replacing(Call known, Call next) {
    return new RememberedCalls(CALLS.of(calls).replacing(known, Optional.of(next)), marks);
  }

  /** When the last of it may be forgotten; zero if there is nothing. */
  long untilMillis() {
    return Math.max(
        calls.isEmpty() ? 0 : CALLS.of(calls).by(BY_END).getLast().endMillis(),
        marks.isEmpty() ? 0 : MARKS.of(marks).by(BY_TIME).getLast().untilMillis);
  }
}
