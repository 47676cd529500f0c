package io.roster.testkit.compatibility.service;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import io.roster.net.client.Announcement;
import io.roster.net.client.Election;
import io.roster.net.client.LiveNames;
import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import io.roster.net.client.RosterClient;
import io.roster.testkit.compatibility.subscription.LeaseHolder;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.awaitility.core.ConditionFactory;

/**
 * Like {@link LeaseHolder}, with an announcement, an election and a live copy. These recover from a
 * loss by themselves, so it also records each term and each gap. After the line {@code resign}, the
 * rival that has waited all the time must lead.
 */
public final class ServiceClient implements NameWatch.Listener {

  private static final String PREFIX = "shop/";
  private static final String NAME = PREFIX + "web";
  private static final String LEADER = PREFIX + "leader";

  private final List<Long> tokens = new CopyOnWriteArrayList<>();
  private final List<String> gaps = new CopyOnWriteArrayList<>();
  private final Announcement announcement;
  private final Election first;
  private final Election rival;
  private final LiveNames copy;

  private ServiceClient(RosterClient client) {
    announcement = client.announce(NAME, Map.of(), LeaseHolder.TIME_TO_LIVE);
    first = elect(client, "first");
    copy = client.follow(PREFIX);
    patiently("the first term").until(() -> !tokens.isEmpty() && copy.entries().size() == 2);
    rival = elect(client, "rival");
  }

  public static void main(String[] args) {
    try {
      var client =
          patiently("a node")
              .ignoreExceptions()
              .until(() -> RosterClient.connect(args[0]), _ -> true);
      var service = new ServiceClient(client);
      patiently("a watch").ignoreExceptions().until(() -> client.watch(PREFIX, service), _ -> true);
      var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
      for (String step = input.readLine(); step != null; step = input.readLine()) {
        service.check(step);
        if (step.equals("resign")) {
          service.resign();
        }
        System.out.println(step);
      }
    } catch (Exception e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private Election elect(RosterClient client, String candidate) {
    return client.elect(
        LEADER,
        Map.of("candidate", candidate),
        LeaseHolder.TIME_TO_LIVE,
        token -> {
          tokens.add(token);
          new CountDownLatch(1).await();
        });
  }

  private void check(String step) {
    announcement.update(Map.of("step", step));
    awaitInCopy(NAME, Map.of("step", step));
    checkState(gaps.isEmpty(), "expected no gap, got: %s", gaps);
    checkState(
        first.isLeader() && tokens.size() == 1, "expected one lasting term, got: %s", tokens);
    awaitInCopy(LEADER, Map.of("candidate", "first"));
  }

  private void resign() {
    first.close();
    patiently("the rival's term").until(() -> rival.isLeader() && tokens.size() == 2);
    awaitInCopy(LEADER, Map.of("candidate", "rival"));
    checkState(tokens.getLast() > tokens.getFirst(), "expected a higher token, got: %s", tokens);
  }

  private void awaitInCopy(String name, Map<String, String> metadata) {
    patiently(name + " with " + metadata)
        .until(
            () -> copy.get(name).filter(_ -> copy.isCurrent()).map(NameEntry::metadata),
            Optional.of(metadata)::equals);
  }

  @Override
  public void onSnapshot(List<NameEntry> names) {
    if (names.size() != 2) {
      gaps.add("a snapshot of " + names);
    }
  }

  @Override
  public void onRegistered(NameEntry entry) {}

  @Override
  public void onUnregistered(String name) {
    gaps.add("the end of " + name);
  }

  static ConditionFactory patiently(String what) {
    return await(what).pollDelay(Duration.ZERO).atMost(Duration.ofMinutes(2));
  }
}
