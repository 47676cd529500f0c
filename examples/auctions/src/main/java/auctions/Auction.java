package auctions;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** One auction. It holds the money of the highest bid until it closes. */
record Auction(WorkerContext worker, BidRules rules)
    implements Worker<Auction.State, Auction.Message> {

  static final String OPEN_TAG = "open";

  static final WorkerType<State, Message, String> TYPE =
      WorkerType.perId(
              "auction",
              Auction.class,
              worker -> new Auction(worker, worker.provided(BidRules.class)))
          .withExactlyOnce()
          .withTags(state -> state.open() ? Set.of(OPEN_TAG) : Set.of());


  record Lot(String seller, String item, Instant closesAt) {}

  record State(Optional<Lot> lot, boolean open, Optional<Offer> highest) {}

  sealed interface Message {}

  /** Replies false if the id belongs to another lot. */
  record Open(Lot lot, ReplyTo<Boolean> reply) implements Message {}

  /** A bid with its money, which has left the bidder's wallet. */
  record Offer(String bidder, long cents) implements Message {}

  record Close() implements Message {}

  record Get(ReplyTo<State> reply) implements Message {}

  static String topic(String id) {
    return "bids/" + id;
  }

  @Override
  public State initialState() {
    return new State(Optional.empty(), false, Optional.empty());
  }

  @Override
  public Next<State> handle(Message message, State state) {
    return Next.proceed(
        switch (message) {
          case Open(Lot lot, var reply) -> {
            State next = state.lot().isEmpty() ? open(lot) : state;
            reply.reply(next.lot().equals(Optional.of(lot)));
            yield next;
          }
          case Offer offer -> bid(offer, state);
          case Close() -> close(state);
          case Get(var reply) -> {
            reply.reply(state);
            yield state;
          }
        });
  }

  private State open(Lot lot) {
    worker.schedule("close", lot.closesAt(), new Close());
    return new State(Optional.of(lot), true, Optional.empty());
  }

  private State bid(Offer offer, State state) {
    // After an outage, a late bid can arrive before the timer.
    boolean inTime = state.open() && worker.now().isBefore(state.lot().orElseThrow().closesAt());
    long highest = state.highest().map(Offer::cents).orElse(0L);
    if (!inTime || offer.cents() < rules.minimumAfter(highest)) {
      pay(offer.bidder(), offer.cents());
      return state;
    }
    state.highest().ifPresent(outbid -> pay(outbid.bidder(), outbid.cents()));
    return publish(new State(state.lot(), true, Optional.of(offer)));
  }

  private State close(State state) {
    state.highest().ifPresent(winner -> pay(state.lot().orElseThrow().seller(), winner.cents()));
    return publish(new State(state.lot(), false, state.highest()));
  }

  private void pay(String wallet, long cents) {
    worker.send(Wallet.TYPE, wallet, new Wallet.Credit(cents));
  }

  private State publish(State state) {
    worker.publish(topic(worker.id()), state);
    return state;
  }
}
