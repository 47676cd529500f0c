package io.roster.testkit.compatibility.program;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Workers that store numbers: in a record, a list, a set or a map. Sets and maps can be merged. */
public final class Ledgers implements RosterModule {

  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(1);

  static final List<WorkerType<?, Message, String>> WITH_IDS =
      List.of(
          WorkerType.perId("book", InBook.class, worker -> new InBook(worker.name().value())),
          WorkerType.perId("list", InList.class, worker -> new InList(worker.name().value())),
          WorkerType.perId("set", InSet.class, worker -> new InSet(worker.name().value()))
              .withMerge(InSet::merge),
          WorkerType.perId("map", InMap.class, worker -> new InMap(worker.name().value()))
              .withMerge(InMap::merge));

  static final WorkerType<Book, Message, Owner> DECLARED =
      WorkerType.of("declared", InBook.class, Owner.class, (_, owner) -> new InBook(owner.name()));

  /** The arguments of a declared worker. */
  public record Owner(String name) {}

  public sealed interface Message {}

  public record Add(long number, ReplyTo<Long> reply) implements Message {}

  public record Note(long number) implements Message {}

  public record Read(ReplyTo<Book> reply) implements Message {}

  @Override
  public void install(ModuleContext context) {
    context.message("ledger", Message.class).worker(DECLARED);
    WITH_IDS.forEach(type -> context.worker(type.withIdleTimeout(IDLE_TIMEOUT)));
  }

  private interface Ledger<S> extends Worker<S, Message> {
    S with(S state, long number);

    Book asBook(S state);

    @Override
    default Next<S> handle(Message message, S state) {
      return switch (message) {
        case Add(var number, var reply) -> {
          reply.reply(number);
          yield Next.proceed(with(state, number));
        }
        case Note(var number) -> Next.proceed(with(state, number));
        case Read(var reply) -> {
          reply.reply(asBook(state));
          yield Next.proceed(state);
        }
      };
    }
  }

  private record InBook(String owner) implements Ledger<Book> {
    @Override
    public Book initialState() {
      return Book.of(owner, List.of());
    }

    @Override
    public Book with(Book book, long number) {
      return book.with(number);
    }

    @Override
    public Book asBook(Book book) {
      return book;
    }
  }

  private record InList(String owner) implements Ledger<List<Long>> {
    @Override
    public List<Long> initialState() {
      return List.of();
    }

    @Override
    public List<Long> with(List<Long> numbers, long number) {
      var next = new ArrayList<>(numbers);
      next.add(number);
      return next;
    }

    @Override
    public Book asBook(List<Long> numbers) {
      return Book.of(owner, numbers);
    }
  }

  private record InSet(String owner) implements Ledger<Set<Long>> {
    static Set<Long> merge(Set<Long> own, Set<Long> other) {
      var both = new TreeSet<>(own);
      both.addAll(other);
      return both;
    }

    @Override
    public Set<Long> initialState() {
      return Set.of();
    }

    @Override
    public Set<Long> with(Set<Long> numbers, long number) {
      var next = new TreeSet<>(numbers);
      next.add(number);
      return next;
    }

    @Override
    public Book asBook(Set<Long> numbers) {
      return Book.of(owner, numbers.stream().sorted().toList());
    }
  }

  /** Counts how often each number was added. */
  private record InMap(String owner) implements Ledger<Map<Long, Integer>> {
    static Map<Long, Integer> merge(Map<Long, Integer> own, Map<Long, Integer> other) {
      var both = new HashMap<>(own);
      other.forEach((number, count) -> both.merge(number, count, Math::max));
      return both;
    }

    @Override
    public Map<Long, Integer> initialState() {
      return Map.of();
    }

    @Override
    public Map<Long, Integer> with(Map<Long, Integer> counts, long number) {
      var next = new HashMap<>(counts);
      next.merge(number, 1, Integer::sum);
      return next;
    }

    @Override
    public Book asBook(Map<Long, Integer> counts) {
      var numbers = new ArrayList<Long>();
      counts.forEach((number, count) -> numbers.addAll(Collections.nCopies(count, number)));
      return Book.of(owner, numbers.stream().sorted().toList());
    }
  }
}
