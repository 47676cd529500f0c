package io.roster.junit.registryguide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.core.server.ServerRef;
import io.roster.junit.Mode;
import io.roster.junit.ModeTest;
import io.roster.net.client.ClusterRegistry;
import io.roster.net.client.Election;
import io.roster.net.client.Lease;
import io.roster.node.RosterNode;
import io.roster.node.locks.HeldLock;
import io.roster.node.locks.LockResult;
import io.roster.node.names.GlobalNames;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.LongConsumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteDataSource;

/** Runs the examples of {@code docs/registry/locks-and-elections.md}. */
@SuppressWarnings("NoSleep") // the leaders of the examples sleep until the tests interrupt them
class FencingGuideTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final SQLiteDataSource database = new SQLiteDataSource();
  private final CounterTable table = new CounterTable(database);
  private final LinkedBlockingQueue<Long> tokens = new LinkedBlockingQueue<>();

  // @start region=node
  static boolean runUnderLock(RosterNode node, LongConsumer work) {
    LockResult<HeldLock> result = node.locks().lock("invoices", Duration.ofSeconds(30));
    if (!(result instanceof LockResult.Acquired<HeldLock>(HeldLock lock))) {
      return false; // Busy or Unavailable
    }
    try (lock) {
      work.accept(lock.token());
      return true;
    }
  }

  // @end

  // @start region=lease
  static boolean runUnderLease(ClusterRegistry registry, LongConsumer work) {
    try (Lease lease = registry.lease(Duration.ofSeconds(15))) {
      OptionalLong token = lease.lock("invoices", Duration.ofSeconds(30));
      if (token.isEmpty()) {
        return false; // others have held the lock for 30 s
      }
      work.accept(token.getAsLong());
      return true;
    } // Closing the lease releases the lock.
  }

  // @end

  // @start region=elect
  static Election campaign(ClusterRegistry registry, LongConsumer work) {
    return registry.elect(
        "invoices",
        Map.of("host", "10.0.0.7"),
        token -> {
          while (true) {
            work.accept(token);
            Thread.sleep(Duration.ofSeconds(10)); // throws when the term has to end
          }
        });
  }

  // @end

  // @start region=table
  record CounterTable(DataSource database) {

    /** Stores the token and returns the amount. Empty if the row has a higher token. */
    OptionalLong takeOver(String id, long token) throws SQLException {
      String sql =
          """
          INSERT INTO counters (id, token, amount) VALUES (?, ?, 0)
          ON CONFLICT (id) DO UPDATE SET token = excluded.token
          WHERE counters.token <= excluded.token
          RETURNING amount
          """;
      try (Connection connection = database.getConnection();
          PreparedStatement statement = connection.prepareStatement(sql)) {
        statement.setString(1, id);
        statement.setLong(2, token);
        try (ResultSet row = statement.executeQuery()) {
          return row.next() ? OptionalLong.of(row.getLong(1)) : OptionalLong.empty();
        }
      }
    }

    /** Stores the amount. False if another holder has taken the row over. */
    boolean save(String id, long token, long amount) throws SQLException {
      String sql = "UPDATE counters SET amount = ? WHERE id = ? AND token = ?";
      try (Connection connection = database.getConnection();
          PreparedStatement statement = connection.prepareStatement(sql)) {
        statement.setLong(1, amount);
        statement.setString(2, id);
        statement.setLong(3, token);
        return statement.executeUpdate() == 1;
      }
    }
  }

  // @end

  // @start region=leader
  record RoundCounter(CounterTable table) implements Election.Leader {
    @Override
    public void lead(long token) throws SQLException, InterruptedException {
      OptionalLong stored = table.takeOver("rounds", token);
      if (stored.isEmpty()) {
        return; // refused: a later leader has taken over
      }
      long rounds = stored.getAsLong(); // cached for this term only
      while (table.save("rounds", token, rounds + 1)) {
        rounds++;
        Thread.sleep(Duration.ofSeconds(10));
      }
      // The write was refused. Returning ends the term.
    }
  }

  // @end

  // @start region=named
  /** The reply is the next number, or empty if another process has taken over. */
  record NextNumber(ReplyTo<OptionalLong> replyTo) {}

  record Numbers(String name, GlobalNames names, CounterTable table)
      implements GenServer<Numbers.State, NextNumber> {

    /** {@code amount} was loaded under {@code token}, which is 0 before the first load. */
    record State(Pid self, long token, long amount) {}

    @Override
    public Init<State> init(ProcessContext self) {
      return Init.ok(new State(self.pid(), 0, 0));
    }

    @Override
    public Next<State> handle(NextNumber request, State state) throws SQLException {
      OptionalLong own = names.token(name, state.self());
      if (own.isPresent()) {
        long token = own.getAsLong();
        OptionalLong amount =
            token == state.token() ? OptionalLong.of(state.amount()) : table.takeOver(name, token);
        if (amount.isPresent() && table.save(name, token, amount.getAsLong() + 1)) {
          long next = amount.getAsLong() + 1;
          request.replyTo().reply(OptionalLong.of(next));
          return Next.proceed(new State(state.self(), token, next));
        }
      }
      request.replyTo().reply(OptionalLong.empty());
      return Next.proceed(new State(state.self(), 0, 0)); // forgets the cached amount
    }
  }

  // @end

  @BeforeEach
  void createTable(@TempDir Path folder) throws SQLException {
    database.setUrl("jdbc:sqlite:" + folder.resolve("counters.db"));
    database.setBusyTimeout((int) TIMEOUT.toMillis());
    execute(
        "CREATE TABLE counters (id TEXT PRIMARY KEY, token BIGINT NOT NULL, amount BIGINT NOT NULL)");
  }

  @ModeTest
  void a_node_a_lease_and_an_election_take_turns_with_growing_tokens(Mode mode) throws Exception {
    try (var cluster = mode.start(1)) {
      assertThat(runUnderLock(cluster.node(), tokens::add)).isTrue();
      assertThat(runUnderLease(cluster.client(), tokens::add)).isTrue();
      try (var _ = campaign(cluster.client(), tokens::add)) {
        assertThat(new Long[] {tokens.take(), tokens.take(), tokens.take()})
            .isSorted()
            .doesNotHaveDuplicates();
      }
    }
  }

  @Test
  void a_takeover_shuts_out_the_former_holder_before_the_first_save() throws SQLException {
    assertThat(table.takeOver("x", 1)).hasValue(0);
    assertThat(table.save("x", 1, 7)).isTrue();

    assertThat(table.takeOver("x", 2)).hasValue(7);

    assertThat(table.save("x", 1, 8)).isFalse();
    assertThat(table.takeOver("x", 1)).isEmpty();
  }

  @ModeTest
  void a_leader_counts_and_an_earlier_one_returns(Mode mode) throws Exception {
    try (var cluster = mode.start(1);
        var _ = cluster.node().elect("rounds", Map.of(), new RoundCounter(table))) {
      await().atMost(TIMEOUT).until(() -> execute("UPDATE counters SET id = id WHERE amount > 0"));

      new RoundCounter(table).lead(1);

      assertThat(table.takeOver("rounds", 1)).isEmpty();
    }
  }

  @ModeTest
  void a_named_process_loads_the_amount_again_under_a_new_token(Mode mode) {
    try (var cluster = mode.start(2, context -> context.message("next", NextNumber.class))) {
      GlobalNames names = cluster.node("a").names();
      var first = cluster.node("a").system().start(new Numbers("n", names, table));
      var second = cluster.node("a").system().start(new Numbers("n", names, table));

      names.register("n", first.pid().orElseThrow());
      assertThat(next(first)).hasValue(1);
      assertThat(next(cluster.node("b").names().ref("n"))).hasValue(2);
      names.reRegister("n", second.pid().orElseThrow());
      assertThat(next(second)).hasValue(3);
      names.reRegister("n", first.pid().orElseThrow());

      assertThat(next(second)).isEmpty();
      assertThat(next(first)).hasValue(4);
    }
  }

  private static OptionalLong next(ServerRef<NextNumber> numbers) {
    return numbers.call(NextNumber::new, TIMEOUT).orElseThrow();
  }

  /** Returns whether the statement has changed a row. */
  private boolean execute(String sql) throws SQLException {
    try (var connection = database.getConnection();
        var statement = connection.createStatement()) {
      return statement.executeUpdate(sql) > 0;
    }
  }
}
