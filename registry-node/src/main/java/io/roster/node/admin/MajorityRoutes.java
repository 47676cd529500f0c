package io.roster.node.admin;

import com.google.common.base.Splitter;
import io.roster.net.internal.Waits;
import io.roster.net.membership.Member;
import io.roster.net.membership.Membership;
import io.roster.node.admin.AdminRoutes.Answer;
import io.roster.node.admin.AdminRoutes.Request;
import io.roster.node.quorum.internal.Majority;
import io.roster.node.quorum.internal.MajorityHealth;
import java.time.Duration;
import java.util.List;

/** HTTP routes that show and repair the majority. */
record MajorityRoutes(Majority majority, Membership membership) {
  private static final Duration WAIT_MAX = Duration.ofSeconds(15);
  private static final Duration POLL_DELAY = Duration.ofMillis(20);

  void install(AdminRoutes routes) {
    if (majority.hasList()) {
      routes.get("/majority", _ -> MajorityHealth.of(majority));
    }
    routes.post("/declare-gone", this::declareGone);
  }

  /** Replies when the node has the majority. */
  private Object declareGone(Request request) throws InterruptedException {
    List<String> nodes = Splitter.on(',').trimResults().splitToList(request.required("nodes"));
    List<String> running =
        membership.members().stream()
            .filter(Member::isUp)
            .map(it -> it.id().name().value())
            .filter(nodes::contains)
            .toList();
    if (!running.isEmpty()) {
      return Answer.conflict(
          "expected nodes that have stopped, got: %s, which this node does not see as dead"
              .formatted(String.join(", ", running)));
    }
    majority.declareGone(nodes);
    return Waits.poll(majority::isHeld, POLL_DELAY, WAIT_MAX)
        ? MajorityHealth.of(majority)
        : Answer.conflict(majority.refusal());
  }
}
