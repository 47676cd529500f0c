package io.roster.node.admin.internal.health;

import io.roster.core.identity.NodeName;
import io.roster.core.internal.log.Loggers;
import io.roster.core.time.Timers;
import io.roster.net.tls.Certificates;
import io.roster.node.admin.NodeView.Check;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;

/** Checks whether the node's certificate expires soon. */
public record CertificateExpiry(
    NodeName node, Optional<Certificates> certificates, InstantSource clock) {

  private static final Logger LOG = Loggers.of(CertificateExpiry.class);
  private static final Duration WARNING_MAX = Duration.ofDays(30);

  /** A quarter of the lifetime. Renewal tools act earlier, when a third is left. */
  private static final int WARNING_PART = 4;

  private static final Duration INTERVAL = Duration.ofDays(1);

  /** Fails when less than 30 days are left, and less than a quarter of the lifetime. */
  Check check() {
    if (certificates.isEmpty()) {
      return new Check("certificate", true, "the node has no certificate");
    }
    var certificate = certificates.get().certificate();
    var expiry = certificate.getNotAfter().toInstant();
    var left = Duration.between(clock.instant(), expiry);
    var lifetime = Duration.between(certificate.getNotBefore().toInstant(), expiry);
    boolean isSoon =
        left.compareTo(WARNING_MAX) < 0 && left.compareTo(lifetime.dividedBy(WARNING_PART)) < 0;
    return new Check(
        "certificate",
        !isSoon,
        left.isNegative()
            ? "it expired at " + expiry
            : "it expires in " + left.toDays() + " days, at " + expiry);
  }

  /** Logs a warning now and every day while the check fails. */
  public void watch(Timers timers) {
    var check = check();
    if (!check.ok()) {
      LOG.warn("{}: replace the certificate: {}", node, check.detail());
    }
    var _ = timers.after(INTERVAL, () -> watch(timers));
  }
}
