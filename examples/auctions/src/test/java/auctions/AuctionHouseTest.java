package auctions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.junit.RosterCluster;
import io.roster.junit.TestCluster;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerRef;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@RosterCluster(nodes = 3, store = RosterCluster.DATABASE)
class AuctionHouseTest {

  static final RosterModule HOUSE = new AuctionsApplication().auctionHouse();
  static final RosterModule BEANS = context -> context.provide(BidRules.class, new BidRules());

  private static final List<String> BIDDERS = List.of("ann", "bob", "cy", "dee");
  private static final List<String> AUCTIONS = List.of("clock", "lamp", "vase");
  private static final Duration BIDDING_TIME = Duration.ofHours(1);
  private static final Duration BIDDER_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private final AtomicBoolean bidding = new AtomicBoolean(true);
  private final AtomicLong turns = new AtomicLong();
  private final AtomicLong bookedBids = new AtomicLong();

  /** The bidder of each turn, by the turn's amount. */
  private final Map<Long, String> deposits = new ConcurrentHashMap<>();

  private TestCluster cluster;

  @BeforeEach
  void openAuctions(TestCluster cluster) {
    this.cluster = cluster;
    var closesAt = cluster.clock().instant().plus(BIDDING_TIME);
    for (String id : AUCTIONS) {
      var lot = new Auction.Lot("seller", "an old " + id, closesAt);
      boolean opened = call(cluster.worker(Auction.TYPE, id), r -> new Auction.Open(lot, r));
      assertThat(opened).isTrue();
    }
  }

  @Test
  void the_seller_gets_the_highest_bid_and_all_other_bids_are_refunded() {
    BIDDERS.forEach(bidder -> deposit(bidder, 500));

    bid("ann", "lamp", 100); // outbid
    bid("bob", "lamp", 200);
    bid("cy", "lamp", 205); // too low
    cluster.restartAll();
    cluster.advance(BIDDING_TIME);
    bid("dee", "lamp", 300); // late

    eventually(
        () ->
            assertThat(balances())
                .isEqualTo(
                    Map.of("ann", 500L, "bob", 300L, "cy", 500L, "dee", 500L, "seller", 200L)));
  }

  @Test
  void a_bid_above_the_balance_is_refused() {
    deposit("ann", 99);

    assertThat(bid("ann", "lamp", 100)).isEqualTo(new Wallet.Receipt(false, 99));
  }

  @Test
  void reading_an_unknown_id_does_not_create_it() {
    call(cluster.worker(Auction.TYPE, "unknown"), Auction.Get::new);
    call(wallet("unknown"), Wallet.Balance::new);

    assertThat(cluster.node().exists(Auction.TYPE, "unknown")).isFalse();
    assertThat(cluster.node().exists(Wallet.TYPE, "unknown")).isFalse();
  }

  @Test
  void a_subscriber_sees_the_bid_and_the_end() {
    var seen = new CopyOnWriteArrayList<Auction.State>();
    deposit("ann", 100);

    try (var _ = cluster.node().subscribe(Auction.topic("lamp"), Auction.State.class, seen::add)) {
      cluster.settle();
      bid("ann", "lamp", 100);
      cluster.advance(BIDDING_TIME);

      eventually(() -> assertThat(seen).map(Auction.State::open).containsExactly(true, false));
      assertThat(seen.getLast().highest()).contains(new Auction.Offer("ann", 100));
    }
  }

  @Test
  void crashes_lose_no_money_with_a_database() {
    bidDuringCrashesAndCountTheMoney();
  }

  @Test
  @RosterCluster(nodes = 3)
  void crashes_lose_no_money_with_the_memory_store() {
    bidDuringCrashesAndCountTheMoney();
  }

  private void bidDuringCrashesAndCountTheMoney() {
    bidDuringCrashes();
    // A deposit without a reply may have been booked. With its key, it is now booked exactly once.
    deposits.forEach((cents, bidder) -> deposit(bidder, cents));
    assertThat(openIds()).isEqualTo(AUCTIONS);

    cluster.advance(BIDDING_TIME);

    eventually(() -> assertThat(openIds()).isEmpty());
    var expected = new HashMap<String, Long>();
    deposits.forEach((cents, bidder) -> expected.merge(bidder, cents, Long::sum));
    for (String id : AUCTIONS) {
      var winner = call(cluster.worker(Auction.TYPE, id), Auction.Get::new).highest().orElseThrow();
      expected.merge(winner.bidder(), -winner.cents(), Long::sum);
      expected.merge("seller", winner.cents(), Long::sum);
    }
    eventually(() -> assertThat(balances()).isEqualTo(expected));
  }

  /** Replaces all three nodes, so every worker crashes wherever it runs. */
  private void bidDuringCrashes() {
    try (var threads = Executors.newCachedThreadPool()) {
      var bidders =
          BIDDERS.stream()
              .map(bidder -> CompletableFuture.runAsync(() -> keepBidding(bidder), threads))
              .toList();
      try {
        for (String node : List.of("c", "a", "b")) {
          awaitMoreBids();
          cluster.kill(node);
          cluster.addNode();
        }
        awaitMoreBids();
      } finally {
        bidding.set(false);
        bidders.forEach(CompletableFuture::join);
      }
    }
  }

  /** Each turn deposits a higher amount and bids it. A call times out if its own node is killed. */
  private void keepBidding(String bidder) {
    while (bidding.get()) {
      long turn = turns.incrementAndGet();
      long cents = turn * 10;
      String auction = AUCTIONS.get((int) (turn % AUCTIONS.size()));
      deposits.put(cents, bidder);
      wallet(bidder)
          .withKey("deposit-" + cents)
          .<Wallet.Receipt>call(reply -> new Wallet.Deposit(cents, reply), BIDDER_TIMEOUT);
      CallResult<Wallet.Receipt> result =
          wallet(bidder).call(reply -> new Wallet.Bid(auction, cents, reply), BIDDER_TIMEOUT);
      if (result instanceof CallResult.Replied(Wallet.Receipt receipt) && receipt.booked()) {
        bookedBids.incrementAndGet();
      }
    }
  }

  private void awaitMoreBids() {
    long goal = bookedBids.get() + 20;
    eventually(() -> assertThat(bookedBids).hasValueGreaterThan(goal));
  }

  private void deposit(String bidder, long cents) {
    Wallet.Receipt _ =
        call(wallet(bidder).withKey("deposit-" + cents), r -> new Wallet.Deposit(cents, r));
  }

  /** Returns when the auction has handled the bid. */
  private Wallet.Receipt bid(String bidder, String auction, long cents) {
    Wallet.Receipt receipt = call(wallet(bidder), r -> new Wallet.Bid(auction, cents, r));
    cluster.settle();
    return receipt;
  }

  private Map<String, Long> balances() {
    var balances = new HashMap<String, Long>();
    for (String id : cluster.node().ids(Wallet.TYPE, "", "", 100)) {
      balances.put(id, call(wallet(id), Wallet.Balance::new));
    }
    return balances;
  }

  private List<String> openIds() {
    return cluster.node().idsTagged(Auction.TYPE, Auction.OPEN_TAG, "", 100);
  }

  private WorkerRef<Wallet.Message> wallet(String id) {
    return cluster.worker(Wallet.TYPE, id);
  }

  private static <M, R> R call(WorkerRef<M> worker, Function<ReplyTo<R>, M> request) {
    return worker.call(request, PATIENCE).orElseThrow();
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(PATIENCE).untilAsserted(assertion);
  }
}
