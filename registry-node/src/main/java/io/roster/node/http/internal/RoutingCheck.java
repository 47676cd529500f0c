package io.roster.node.http.internal;

import io.roster.core.internal.log.Loggers;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;
import org.slf4j.Logger;

/** Refuses the requests that Javalin would give to the wrong route, or fail to route. */
final class RoutingCheck implements HttpConfiguration.Customizer {

  private static final Logger LOG = Loggers.of(RoutingCheck.class);

  private static final String OVERRIDE = "X-HTTP-Method-Override";
  private static final Pattern BAD_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");
  private static final Set<String> METHODS =
      Set.of("GET", "HEAD", "POST", "PUT", "DELETE", "PATCH", "OPTIONS", "TRACE");

  private final AtomicBoolean hasWarned = new AtomicBoolean();

  @Override
  public Request customize(Request request, HttpFields.Mutable responseHeaders) {
    String method = request.getMethod();
    if (!METHODS.contains(method)) {
      throw new HttpException.RuntimeException(501, "expected a standard method, got: " + method);
    }
    String path = request.getHttpURI().getPath();
    if (path != null && BAD_ESCAPE.matcher(path).find()) {
      throw new HttpException.RuntimeException(
          400, "expected two hexadecimal digits after each % in the path, got: " + path);
    }
    String override = request.getHeaders().get(OVERRIDE);
    if (override != null && !override.equals(method)) {
      checkOverride(method, override);
    }
    return request;
  }

  /** Proxies repeat a GET and let it pass as harmless. Programs may rely on it for a POST. */
  private void checkOverride(String method, String override) {
    if (!method.equals("POST") || !METHODS.contains(override)) {
      throw new HttpException.RuntimeException(
          400, "expected " + method + " without " + OVERRIDE + ", got: " + override);
    }
    if (!hasWarned.getAndSet(true)) {
      LOG.warn(
          "a client sends POST with {}, which is deprecated; send {} itself", OVERRIDE, override);
    }
  }
}
