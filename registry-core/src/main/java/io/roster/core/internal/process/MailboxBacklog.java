package io.roster.core.internal.process;

import static java.util.Objects.requireNonNullElse;

import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.Charge;
import io.roster.core.internal.budget.MessageSampler;
import io.roster.core.internal.budget.Weight;

/** What waits for one process, and then for its {@link Successor}. Thread-safe. */
final class MailboxBacklog {
  final Backlog bytes;
  final MessageSampler sampler = new MessageSampler();
  volatile ProcessCell owner;

  /** Whether the budget had no room for the last message that was weighed. */
  volatile boolean isRefusing;

  MailboxBacklog(ProcessCell owner) {
    this.owner = owner;
    bytes = owner.system().budget.open("mailbox", this::name);
  }

  String name() {
    ProcessCell cell = owner;
    return cell.label() + " " + cell.pid();
  }

  /** Weighs a message and appends it. {@code mustTake} ignores all limits. */
  Mailbox.Offer offer(Mailbox mailbox, Object item, int encodedBytes, boolean mustTake) {
    Object body = item instanceof Request request ? requireNonNullElse(request.body(), item) : item;
    int index = mailbox.nextIndex();
    Weight weight = sampler.sample(Weight.ofMessage(body, encodedBytes), index, mailbox.length());
    Charge charge = null;
    if (weight != null) {
      charge = mustTake ? bytes.charge(weight) : bytes.offer(weight);
      isRefusing = charge == null;
      if (charge == null) {
        mailbox.weighAt(index);
        return Mailbox.Offer.FULL;
      }
      sampler.onCharged(index);
    }
    mailbox.weighAt(index + sampler.stride());
    return mailbox.offerWeighed(item, charge, mustTake);
  }
}
