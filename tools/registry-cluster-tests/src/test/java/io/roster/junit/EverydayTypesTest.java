package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Ordinary Java values work from every node and in every life of a worker. */
@Timeout(300)
class EverydayTypesTest {

  private static final Duration PAST_IDLE_TIMEOUT = Duration.ofMinutes(3);

  sealed interface Message {}

  record Book(LocalDate day, BigDecimal amount, ReplyTo<BigDecimal> replyTo) implements Message {}

  record Attach(String name, Path file, ReplyTo<Path> replyTo) implements Message {}

  record Append(int count, ReplyTo<Integer> replyTo) implements Message {}

  record Life(ReplyTo<UUID> replyTo) implements Message {}

  record Books(Map<LocalDate, BigDecimal> totals, Map<String, Path> files, List<Integer> marks) {}

  static final class Ledger implements Worker<Books, Message> {
    static final WorkerType<Books, Message, String> TYPE =
        WorkerType.perId("ledger", Ledger.class, _ -> new Ledger());

    private final UUID life = UUID.randomUUID();

    @Override
    public Books initialState() {
      return new Books(
          new HashMap<>(), new TreeMap<>(String.CASE_INSENSITIVE_ORDER), new ArrayList<>());
    }

    @Override
    public Next<Books> handle(Message message, Books books) {
      var _ =
          switch (message) {
            case Book(var day, var amount, var replyTo) ->
                replyTo.reply(books.totals().merge(day, amount, BigDecimal::add));
            case Attach(var name, var file, var replyTo) ->
                replyTo.reply(books.files().computeIfAbsent(name, _ -> file));
            case Append(int count, var replyTo) -> {
              books.marks().addAll(Collections.nCopies(count, 1));
              yield replyTo.reply(books.marks().size());
            }
            case Life(var replyTo) -> replyTo.reply(life);
          };
      return Next.proceed(books);
    }
  }

  public static final class Accounting implements RosterModule {
    @Override
    public void install(ModuleContext context) {
      context
          .message("books", Message.class)
          .worker(Ledger.TYPE)
          .codec("path", Path.class, String.class, Path::toString, Path::of);
    }
  }

  private static void passivate(TestCluster cluster) {
    var ledger = cluster.worker(Ledger.TYPE, "a");
    UUID life = ledger.call(Life::new, TIMEOUT).orElseThrow();
    cluster.advance(PAST_IDLE_TIMEOUT);
    assertThat(ledger.call(Life::new, TIMEOUT).orElseThrow()).isNotEqualTo(life);
  }

  @Test
  @RosterCluster(nodes = 2, modules = Accounting.class)
  void a_hash_map_of_decimals_works_from_each_node_and_after_passivation(TestCluster cluster) {
    var day = LocalDate.of(2026, 3, 1);
    var totals = new ArrayList<BigDecimal>();

    for (var node : cluster.nodes()) {
      var ledger = node.worker(Ledger.TYPE, "a");
      totals.add(ledger.call(reply -> new Book(day, new BigDecimal("1.50"), reply)));
      passivate(cluster);
    }

    assertThat(totals).containsExactly(new BigDecimal("1.50"), new BigDecimal("3.00"));
  }

  @Test
  @RosterCluster(nodes = 2, modules = Accounting.class)
  void a_comparator_and_a_class_with_a_codec_survive_passivation(TestCluster cluster) {
    var first = Path.of("first.pdf");
    cluster.worker(Ledger.TYPE, "a").<Path>call(reply -> new Attach("Bill", first, reply));

    passivate(cluster);

    for (var node : cluster.nodes()) {
      var ledger = node.worker(Ledger.TYPE, "a");
      Path kept = ledger.call(reply -> new Attach("bill", Path.of("second.pdf"), reply));
      assertThat(kept).isEqualTo(first);
    }
  }

  @Test
  @RosterCluster(nodes = 1, modules = Accounting.class)
  void a_state_may_have_more_elements_than_a_message(TestCluster cluster) {
    var ledger = cluster.worker(Ledger.TYPE, "a");
    var _ = ledger.<Integer>call(reply -> new Append(1_000_001, reply), TIMEOUT).orElseThrow();

    passivate(cluster);

    int size = ledger.<Integer>call(reply -> new Append(1, reply), TIMEOUT).orElseThrow();
    assertThat(size).isEqualTo(1_000_002);
  }
}
