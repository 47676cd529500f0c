package io.roster.node.fleet.internal.mail;

import io.roster.core.identity.Alias;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.net.internal.mail.Packed;
import org.junit.jupiter.api.AutoClose;

/** A mailbox on a {@link FakeMailboxHost}, and the steps of its worker. */
abstract class MailboxFixture {
  static final long START = FakeMailboxHost.START;
  static final Packed TEXT = text("text");
  static final Addressee OTHER = new Addressee("other", "");

  @AutoClose private final ProcessSystem system = ProcessSystem.local("mailbox");
  final FakeMailboxHost host = new FakeMailboxHost(this::address);
  DurableMailbox mailbox = new DurableMailbox(host);
  private long aliases;

  static Packed text(String value) {
    return FakeMailboxHost.text(value);
  }

  final <R> ReplyTo<R> address() {
    return ReplyTo.of(system, new Alias(system.node(), ++aliases));
  }

  /** An address on another node, whose aliases have the same numbers as those of this one. */
  final <R> ReplyTo<R> remoteTwinOf(ReplyTo<?> local) {
    var node = new NodeId(new NodeName("remote"), 1);
    return ReplyTo.of(system, new Alias(node, local.alias().id()));
  }

  /** Ends a handler that has changed the state. */
  final DurableMailbox.Change commit() {
    var change = mailbox.prepare(() -> true);
    mailbox.commit();
    return change;
  }

  /** Continues in a new process, with only what was stored. */
  final void restart() {
    Mail stored = Mail.decode(mailbox.mail().encode());
    mailbox = new DurableMailbox(host);
    mailbox.load(stored);
  }
}
