package io.roster.node.log.internal.protocol;

import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.LogMessage.Status;
import io.roster.node.log.internal.message.VoterDisk;
import io.roster.node.log.internal.message.VoterId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Whether another log may grant names too. That is so while a present voter leads a foreign log,
 * and after a restart, because the log may have been replaced while this disk was away: limit D of
 * {@code founding.pml}. A founding needs a node of each name, so a voter that has run all along
 * would know.
 */
public final class LogDoubt {
  private final Duration wait;
  private List<NodeName> unheard = List.of();
  private List<NodeName> rivals = List.of();
  private @Nullable VoterDisk atStart;
  private boolean isOver;
  private long ledNanos = Long.MAX_VALUE;

  /** A successor's leases can last for {@code wait} after it has lost its majority. */
  public LogDoubt(Duration wait) {
    this.wait = wait;
  }

  /** Call it only while the voter's store is open. */
  public void review(Status own, PresentVoters present, boolean hasFounded, long nowNanos) {
    rivals =
        present.all().stream()
            .filter(it -> it.leads() && it.lineage().isForeignTo(own.lineage()))
            .flatMap(it -> it.leader().stream())
            .toList();
    if (isOver) {
      return;
    }
    if (own.leader().isPresent()) {
      ledNanos = Math.min(ledNanos, nowNanos);
    }
    if (atStart == null) {
      atStart = own.disk().orElseThrow();
    }
    unheard = unheard(atStart, present);
    boolean hasWitness =
        !own.lineage().isEmpty()
            && present.all().stream()
                .anyMatch(it -> !it.hasDoubt() && it.lineage().equals(own.lineage()));
    isOver = hasFounded || unheard.isEmpty() || hasWitness || ledNanos <= nowNanos - wait.toNanos();
  }

  /** A voter with a new disk knows no successor, even if there was one. */
  private static List<NodeName> unheard(VoterDisk own, PresentVoters present) {
    if (own.lineage().isEmpty()) {
      return List.of(own.id().name());
    }
    var heard = own.committed().all().stream().filter(present::has).map(VoterId::name).toList();
    return present.known.voters().stream().filter(it -> !heard.contains(it)).toList();
  }

  public boolean isOpen() {
    return !isOver || !rivals.isEmpty();
  }

  /** Why nodes must grant nothing, and report no lease as ended. */
  public Optional<String> reason() {
    if (!rivals.isEmpty()) {
      return Optional.of(
          "the voters grant nothing while %s leads another log. To choose one, see 'When the voters have different logs' in docs/operations/voters.md"
              .formatted(rivals.getFirst()));
    }
    if (isOver) {
      return Optional.empty();
    }
    return Optional.of(
        "the voters have restarted without the logs of %s, which may be newer. They grant nothing until all voters run with their logs, or for %d s"
            .formatted(unheard, Math.ceilDiv(wait.toMillis(), 1000)));
  }
}
