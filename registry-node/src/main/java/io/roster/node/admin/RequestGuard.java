package io.roster.node.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.roster.node.http.internal.HttpSocket;
import java.net.InetAddress;
import java.net.URI;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests and refuses cross-origin ones. If the node has tokens, all paths except the
 * health checks and the empty page need one. Otherwise the Host header must name this machine,
 * which stops DNS rebinding.
 *
 * @param tls whether requests from other machines must be encrypted
 */
record RequestGuard(List<String> tokens, boolean tls) {

  static final long BODY_BYTES_MAX = 1 << 20;

  void check(Context context) {
    if (needsTls(context.req().isSecure(), context.req().getRemoteAddr())) {
      refuse(400, "expected https:// outside this machine, got: http://");
    }
    if (context.req().getContentLengthLong() > BODY_BYTES_MAX) {
      refuse(413, "expected a body of at most " + BODY_BYTES_MAX + " bytes, got: more");
    }
    var host = context.header("Host");
    if (tokens.isEmpty() && !namesThisMachine(host)) {
      refuse(403, "expected localhost as the host of a request without token, got: " + host);
    }
    var origin = context.header("Origin");
    // A proxy may have terminated TLS, so the scheme is not compared.
    if (origin != null && !origin.replaceFirst("^https?://", "").equals(host)) {
      refuse(403, "expected no request from another origin, got: " + origin);
    }
    if (!isOpen(context.path())) {
      requireToken(context);
    }
  }

  void requireToken(Context context) {
    if (!tokens.isEmpty() && !carriesToken(context)) {
      refuse(
          401,
          "expected the node's token as Authorization: Bearer, got: "
              + (context.header("Authorization") == null ? "none" : "another"));
    }
  }

  boolean needsTls(boolean encrypted, String from) {
    return tls && !encrypted && !HttpSocket.isThisMachine(from);
  }

  private static boolean isOpen(String path) {
    return PageFiles.PATHS.contains(path)
        || path.equals("/health/live")
        || path.equals("/health/ready");
  }

  private boolean carriesToken(Context context) {
    var given = Strings.nullToEmpty(context.header("Authorization")).getBytes(UTF_8);
    return tokens.stream()
        .anyMatch(token -> MessageDigest.isEqual(given, ("Bearer " + token).getBytes(UTF_8)));
  }

  static boolean namesThisMachine(@Nullable String host) {
    if (host == null) {
      return false;
    }
    try {
      var name = Strings.nullToEmpty(URI.create("http://" + host).getHost());
      return name.equals("localhost")
          || (name.startsWith("[") && InetAddress.ofLiteral(name).isLoopbackAddress())
          || name.matches("127(\\.\\d{1,3}){3}");
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static void refuse(int status, String message) {
    throw new HttpResponseException(status, message, Map.of());
  }
}
