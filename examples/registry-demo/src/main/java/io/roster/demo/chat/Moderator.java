package io.roster.demo.chat;

import io.roster.core.process.PlainProcess;
import io.roster.core.process.ProcessContext;
import io.roster.core.server.ReplyTo;
import io.roster.core.supervisor.ChildSpec;
import io.roster.core.supervisor.Supervisor;
import io.roster.node.RosterNode;
import io.roster.worker.ModuleContext;
import java.time.Duration;

/** The demo's named process. One node runs it, and the others stand by. */
public final class Moderator {

  public static final String NAME = "moderator";

  /**
   * Only the demo's nodes have this property. A node with the value true may be the first owner.
   */
  public static final String MAY_BEGIN = "demo.moderator.mayBegin";

  /** The reply is the name of the moderator's node. */
  public record Where(ReplyTo<String> replyTo) {}

  private Moderator() {}

  public static void install(ModuleContext context) {
    context.message("where", Where.class);
  }

  /** Blocks until the name has had an owner, unless this node may be the first. */
  static void standBy(RosterNode node) {
    if (!Boolean.getBoolean(MAY_BEGIN)) {
      var _ = node.names().await(NAME, Duration.ofHours(1));
    }
    var child = ChildSpec.of(NAME, () -> PlainProcess.of(Moderator::serve));
    var _ =
        node.system().start(Supervisor.oneForOne(child.named(node.names().via(NAME)).standingBy()));
  }

  private static void serve(ProcessContext self) {
    while (true) {
      self.receive(Where.class).replyTo().reply(self.pid().nodeName().value());
    }
  }
}
