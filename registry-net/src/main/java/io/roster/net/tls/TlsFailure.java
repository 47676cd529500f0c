package io.roster.net.tls;

import com.google.common.base.Throwables;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import javax.net.ssl.SSLException;

/**
 * Describes failed TLS handshakes without quoting the peer's input.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class TlsFailure {

  private static final String ALERT = "Received fatal alert: ";

  private TlsFailure() {}

  public static String text(SSLException failure) {
    Throwable root = Throwables.getRootCause(failure);
    return switch (root) {
      case CertificateExpiredException e -> "a certificate that has expired";
      case CertificateNotYetValidException e -> "a certificate that is not valid yet";
      case CertificateException e -> "a certificate for another use";
      case GeneralSecurityException e -> "a certificate of another authority";
      default -> text(String.valueOf(root.getMessage()));
    };
  }

  /*
   * The JDK has no exception types for these cases. Its other messages may quote the peer.
   */
  private static String text(String message) {
    int alert = message.indexOf(ALERT);
    if (alert >= 0) {
      return "the alert " + message.substring(alert + ALERT.length());
    }
    return message.endsWith("Empty client certificate chain")
        ? "no certificate"
        : "a failed TLS handshake";
  }
}
