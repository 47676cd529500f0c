package io.roster.node.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.roster.node.http.internal.HttpSocket;
import io.roster.node.http.internal.RequestBody;
import io.roster.node.http.internal.ResponseBody;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;

/**
 * Authorizes requests and refuses cross-origin ones. All paths except the health checks and the
 * empty page need a token. An empty token allows nothing.
 *
 * @param tokens allow every request
 * @param metricsToken allows only {@code GET /metrics}
 * @param tls whether requests from other machines must be encrypted
 */
record RequestGuard(List<String> tokens, String metricsToken, boolean tls) {

  /** Returns whether the request has shown a token. */
  boolean check(Context context) {
    if (needsTls(context.req().isSecure(), context.req().getRemoteAddr())) {
      refuse(400, "expected https:// outside this machine, got: http://");
    }
    if (context.req().getContentLengthLong() > RequestBody.BYTES_MAX) {
      refuse(413, "expected a body of at most " + RequestBody.BYTES_MAX + " bytes, got: more");
    }
    var host = context.header("Host");
    var origin = context.header("Origin");
    // A proxy may have terminated TLS, so the scheme is not compared.
    if (origin != null && !origin.replaceFirst("^https?://", "").equals(host)) {
      refuse(403, "expected no request from another origin, got: " + origin);
    }
    if (isOpen(context.path())) {
      return false;
    }
    requireToken(context);
    return true;
  }

  void requireToken(Context context) {
    if (carries(context, metricsToken)) {
      if (!ResponseBody.isRead(context) || !context.path().equals("/metrics")) {
        refuse(
            403,
            "expected the admin token, got: the metrics token, which allows only GET /metrics");
      }
    } else if (tokens.stream().noneMatch(token -> carries(context, token))) {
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

  private static boolean carries(Context context, String token) {
    var given = Strings.nullToEmpty(context.header("Authorization")).getBytes(UTF_8);
    return !token.isEmpty() && MessageDigest.isEqual(given, ("Bearer " + token).getBytes(UTF_8));
  }

  private static void refuse(int status, String message) {
    throw new HttpResponseException(status, message, Map.of());
  }
}
