package io.roster.node.fleet.internal.protocol;

import io.roster.core.identity.ProcessName;
import io.roster.core.identity.Ref;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Finds workers that wait for each other's replies, by edge chasing (Chandy, Misra and Haas). A
 * worker that waits sends a probe along its call. If the receiver cannot reply because it waits
 * too, it adds its own call and passes the probe on. A probe that returns has found a cycle.
 *
 * <p>At least one call of a cycle is still queued, so it can be refused as not run. All workers
 * choose the same one, whichever probe arrives first.
 */
public final class CallCycle {

  /** The longest chain of calls that a probe follows. */
  public static final int HOPS_MAX = 256;

  /**
   * A call that {@code worker} waits for.
   *
   * @param isQueued whether the receiver has not begun to handle it; set by the receiver
   */
  public record Hop(ProcessName worker, Ref call, boolean isQueued) {}

  /** What a waiting worker does with a probe. */
  public sealed interface Step {
    record Drop() implements Step {}

    /** Send these hops along the worker's own call. */
    record Forward(List<Hop> hops) implements Step {}

    /** Refuse the probe's last call. */
    record Refuse(String reason) implements Step {}
  }

  private CallCycle() {}

  /**
   * Decides at the receiver of the last of {@code hops}, which cannot reply to that call before its
   * {@code own} call has returned.
   *
   * @param isQueued whether the last call is still queued here
   */
  public static Step next(List<Hop> hops, boolean isQueued, ProcessName self, Ref own) {
    var path = new ArrayList<>(hops);
    Hop last = new Hop(hops.getLast().worker, hops.getLast().call, isQueued);
    path.set(path.size() - 1, last);
    int start = path.stream().map(Hop::call).toList().indexOf(own);
    if (start < 0) {
      path.add(new Hop(self, own, false));
      return path.size() > HOPS_MAX ? new Step.Drop() : new Step.Forward(List.copyOf(path));
    }
    var cycle = new ArrayList<>(path.subList(start, path.size()));
    var refused = cycle.stream().filter(Hop::isQueued).min(Comparator.comparing(Hop::worker));
    if (refused.isEmpty()) {
      return new Step.Drop();
    }
    if (refused.get().equals(last)) {
      String names =
          cycle.stream().map(hop -> hop.worker.value()).collect(Collectors.joining(" -> "));
      return new Step.Refuse("call cycle: " + names + " -> " + self);
    }
    cycle.add(cycle.removeFirst());
    return new Step.Forward(List.copyOf(cycle));
  }
}
