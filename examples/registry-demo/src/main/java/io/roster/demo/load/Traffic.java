package io.roster.demo.load;

import static java.util.stream.Collectors.groupingBy;

import io.roster.demo.input.ChatInput;
import io.roster.demo.input.ChatPost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * All senders of the demo, each on a virtual thread. Those of the load post generated lines until
 * {@link #finish}. Those of the input post each of its lines once.
 *
 * <p>The load is generated because an input file is sent within milliseconds, and every fault needs
 * traffic.
 */
public final class Traffic implements AutoCloseable {

  public static final int LOAD_ROOMS = 48;

  private static final int SENDERS_PER_ROOM_AND_CLIENT = 2;

  /** Longer than the time limits of any one fault, because some posts wait until it is over. */
  private static final Duration PATIENCE = Duration.ofMinutes(8);

  private static final Duration PATIENCE_AFTER_FAILURE = Duration.ofSeconds(5);

  /** Thousands of rooms take turns. All at once, their calls would time out. */
  private final Semaphore turns = new Semaphore(64, true);

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final List<List<Sender>> load = new ArrayList<>();
  private final Map<Sender, List<ChatPost>> input = new LinkedHashMap<>();
  private final List<CompletableFuture<?>> running = new ArrayList<>();
  private final List<CompletableFuture<Boolean>> parts;
  private int partsReleased;
  private volatile boolean isFinishing;
  private volatile boolean hasFailed;

  /**
   * Starts the load. The input is sent in {@code parts} parts, each after {@link #releaseInput}.
   */
  public Traffic(List<Rooms> clients, ChatInput chat, int parts) {
    this.parts = Stream.generate(CompletableFuture<Boolean>::new).limit(parts).toList();
    for (var client : clients) {
      var senders = new ArrayList<Sender>();
      for (int i = 0; i < LOAD_ROOMS * SENDERS_PER_ROOM_AND_CLIENT; i++) {
        var name = "load-%d-%d".formatted(load.size(), i / LOAD_ROOMS);
        senders.add(new Sender(client, "channel-" + (i % LOAD_ROOMS + 1), name, this::patience));
      }
      load.add(senders);
    }
    for (var room : chat.rooms().entrySet()) {
      // A user always posts through the same client, and so keeps the order of the input.
      var byClient =
          room.getValue().stream()
              .collect(groupingBy(post -> Math.floorMod(post.user().hashCode(), clients.size())));
      byClient.forEach(
          (i, posts) ->
              input.put(
                  new Sender(clients.get(i), room.getKey(), "input-" + i, this::patience), posts));
    }
    load().forEach(sender -> start(() -> sendLoad(sender)));
    input.forEach((sender, posts) -> start(() -> sendInput(sender, posts)));
  }

  private void start(Runnable task) {
    running.add(CompletableFuture.runAsync(task, threads));
  }

  private void sendLoad(Sender sender) {
    boolean isAcknowledged = true;
    while (isAcknowledged && !isFinishing) {
      isAcknowledged = sender.post("bot: this is message number " + (sender.acknowledged() + 1));
    }
    failUnless(isAcknowledged);
  }

  private void sendInput(Sender sender, List<ChatPost> posts) {
    for (int i = 0; i < posts.size() && !hasFailed; i++) {
      parts.get(i * parts.size() / posts.size()).join();
      var line = posts.get(i).user() + ": " + posts.get(i).text();
      inTurn(() -> hasFailed || failUnless(sender.post(line)));
    }
  }

  private <T> T inTurn(Supplier<T> work) {
    turns.acquireUninterruptibly();
    try {
      return work.get();
    } finally {
      turns.release();
    }
  }

  private boolean failUnless(boolean isOk) {
    if (!isOk) {
      hasFailed = true;
    }
    return isOk;
  }

  private Duration patience() {
    return hasFailed ? PATIENCE_AFTER_FAILURE : PATIENCE;
  }

  /** Lets the senders of the input post their next part. Does not wait for them. */
  public void releaseInput() {
    parts.get(partsReleased++).complete(true);
  }

  /** The senders of the load that use one client. */
  public List<Sender> load(int client) {
    return load.get(client);
  }

  public List<Sender> load() {
    return load.stream().flatMap(List::stream).toList();
  }

  /** Thread-safe. */
  public long acknowledged() {
    return sum(load()) + sum(input.keySet());
  }

  public static long sum(Collection<Sender> senders) {
    return senders.stream().mapToLong(Sender::acknowledged).sum();
  }

  /** Stops the load and waits until the whole input is sent. */
  public void finish() {
    isFinishing = true;
    while (partsReleased < parts.size()) {
      releaseInput();
    }
    running.forEach(CompletableFuture::join);
  }

  public Account accountOfInput() {
    return account(input.keySet());
  }

  public Account accountOfLoad() {
    return account(load());
  }

  private Account account(Collection<Sender> senders) {
    var accounts =
        senders.stream()
            .map(it -> CompletableFuture.supplyAsync(() -> account(it), threads))
            .toList();
    return accounts.stream().map(CompletableFuture::join).reduce(Account.EMPTY, Account::plus);
  }

  private Account account(Sender sender) {
    var account = inTurn(sender::account);
    failUnless(account.problems().isEmpty());
    return account;
  }

  @Override
  public void close() {
    isFinishing = true;
    hasFailed = true;
    parts.forEach(part -> part.cancel(false));
    threads.shutdownNow();
  }
}
