package io.roster.core.internal.process;

import static java.util.Objects.requireNonNullElse;

import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.Charge;
import io.roster.core.internal.budget.MessageSampler;
import io.roster.core.internal.budget.OutputPace;
import io.roster.core.internal.budget.Weight;
import java.time.Duration;

/** What waits for one process, and then for its {@link Exits.Successor}. Thread-safe. */
final class MailboxBacklog {
  /** Skipping ends after this time, so that a past flood of small messages hides no large ones. */
  private static final Duration SKIP_MAX = Duration.ofMillis(20);

  /** Shorter strides are not worth a timer. */
  private static final int TIMED_STRIDE = 8;

  final Backlog bytes;
  final MessageSampler sampler = new MessageSampler();
  volatile ProcessCell owner;

  /** Whether the budget had no room for the last message that was weighed. */
  volatile boolean isRefusing;

  volatile boolean hasHadLargeOutput;
  private volatile boolean hasTimer;

  MailboxBacklog(ProcessCell owner) {
    this.owner = owner;
    bytes = owner.system().budget.open("mailbox", this::name);
  }

  String name() {
    ProcessCell cell = owner;
    return cell.label() + " " + cell.pid();
  }

  static Object bodyOf(Object item) {
    return item instanceof Request request ? requireNonNullElse(request.body(), item) : item;
  }

  /** Weighs a message and appends it. {@code mustTake} ignores all limits. */
  Mailbox.Offer offer(Mailbox mailbox, Object item, int encodedBytes, boolean mustTake) {

    Object body = bodyOf(item);
    if (sampler.skips(body)) {
      return mailbox.offerWeighed(item, null, mustTake);
    }
    int index = mailbox.nextIndex();
    Weight weight = sampler.sample(Weight.ofMessage(body, encodedBytes), index, mailbox.length());
    Charge charge = null;
    if (weight != null) {
      charge = mustTake ? bytes.charge(weight) : bytes.offer(weight);
      isRefusing = charge == null;
      if (charge == null) {
        sampler.onRefused();
        mailbox.weighAt(index);
        return Mailbox.Offer.FULL;
      }
      sampler.onCharged(index);
    }
    mailbox.weighAt(index + sampler.stride());
    if (sampler.stride() >= TIMED_STRIDE && !hasTimer) {
      hasTimer = true;
      owner.system().backlogTimers.increment();
      var unused = owner.system().waits.after(SKIP_MAX, this::endSkipping);
    }
    return mailbox.offerWeighed(item, charge, mustTake);
  }

  private void endSkipping() {
    hasTimer = false;
    owner.system().backlogTimers.decrement();
    Mailbox mailbox = owner.mailbox();
    mailbox.weighAt(mailbox.nextIndex());
  }

  Charge chargeOutput(Weight weight) {
    Charge charge = bytes.charge(weight);
    if (weight.bytes() >= OutputPace.LARGE_BYTES) {
      hasHadLargeOutput = true;
      owner.system().outputPace.onLargeOutput(weight.bytes());
    }
    return charge;
  }
}
