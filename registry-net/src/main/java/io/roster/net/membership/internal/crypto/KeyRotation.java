package io.roster.net.membership.internal.crypto;

import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.net.membership.wire.KeyCodec;
import io.roster.net.membership.wire.KeyOrder;
import io.roster.net.membership.wire.KeyOrder.Verb;
import io.roster.net.membership.wire.KeyReport;
import io.roster.net.membership.wire.MalformedGossip;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Changes the keys of a running cluster: install the new key, use it, remove the old one. Each step
 * blocks until all members reply or time out. Thread-safe, but run one rotation at a time.
 *
 * <p>A step that could disconnect members is refused before any member changes its keys. A step
 * that fails partway can be repeated.
 *
 * <p>Commands travel over gossip streams, because links are encrypted only with TLS and rumors are
 * not acknowledged. Any key holder can change the keys, but it could already forge any gossip.
 */
public final class KeyRotation {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final Membership membership;
  private final LocalKeys own;
  private final StreamClient exchange;

  public KeyRotation(Membership membership, LocalKeys own, StreamClient exchange) {
    this.membership = membership;
    this.own = own;
    this.exchange = exchange;
  }

  /** Risks that the operator accepts. */
  public enum Risk {
    /** Members that are down may return with the old keys. */
    AWAY,
    /** Running members would have the old keys after a restart. */
    NOT_KEPT
  }

  public sealed interface Outcome {}

  /** The command was sent to all members. The table shows which ones applied it. */
  public record Done(int key, KeyTable table) implements Outcome {}

  /** The command was not sent, because it is invalid or could disconnect members. */
  public record Refused(String reason) implements Outcome {}

  public KeyTable list() {
    return broadcast(KeyOrder.of(Verb.LIST, 0));
  }

  /** Adds a decryption key on every member. */
  public Outcome install(GossipKey key) {
    try {
      var unused = own.ring().with(key);
    } catch (IllegalArgumentException e) {
      return new Refused(String.valueOf(e.getMessage()));
    }
    return new Done(key.id(), broadcast(new KeyOrder(Verb.INSTALL, key.id(), key.secret())));
  }

  /** Makes every member encrypt with a key. All must have it, also after a restart. */
  public Outcome use(int key, Set<Risk> acceptedRisks) {
    return unless(list().refusalToUse(key, acceptedRisks), KeyOrder.of(Verb.USE, key));
  }

  /** Removes a key from every member. None may encrypt with it, also after a restart. */
  public Outcome remove(int key, Set<Risk> acceptedRisks) {
    return unless(list().refusalToRemove(key, acceptedRisks), KeyOrder.of(Verb.REMOVE, key));
  }

  private Outcome unless(Optional<String> refusal, KeyOrder command) {
    return refusal
        .<Outcome>map(Refused::new)
        .orElseGet(() -> new Done(command.keyId(), broadcast(command)));
  }

  private KeyTable broadcast(KeyOrder command) {
    var members = membership.members();
    var up = members.stream().filter(Member::isUp).toList();
    // Members that left may return too.
    var away = members.stream().filter(member -> !member.isUp()).map(Member::id).toList();
    try (var each =
        Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("keys@" + membership.self().id().name()).factory())) {
      var answers = up.stream().map(member -> each.submit(() -> row(member, command))).toList();
      return new KeyTable(answers.stream().map(KeyRotation::get).toList(), away);
    }
  }

  private KeyReport row(Member member, KeyOrder command) {
    try {
      var report =
          member.id().equals(membership.self().id())
              ? own.perform(command)
              : request(member, command);
      var mismatch = report.node().equals(member.id()) ? "" : "replied as " + report.node();
      return new KeyReport(
          member.id(),
          report.keys(),
          report.next(),
          report.problem().isEmpty() ? mismatch : report.problem());
    } catch (IOException | MalformedGossip e) {
      return new KeyReport(member.id(), List.of(), List.of(), String.valueOf(e.getMessage()));
    }
  }

  private KeyReport request(Member member, KeyOrder command) throws IOException, MalformedGossip {
    return KeyCodec.report(
        exchange.request(member.gossipAddress(), KeyCodec.encode(command), TIMEOUT));
  }

  private static KeyReport get(Future<KeyReport> answer) {
    try {
      return answer.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted during a key command", e);
    } catch (ExecutionException e) {
      throw new IllegalStateException("a key command failed: " + e.getCause(), e);
    }
  }
}
