package io.roster.node.http.internal;

import io.javalin.http.HandlerType;
import io.roster.node.http.internal.HttpToken.Verb;
import java.io.IOException;
import java.util.List;

/**
 * A route of the HTTP port. {@code openapi.json} describes each.
 *
 * @param verbs the token needs one of them
 * @param query the parameters that it accepts
 */
record HttpRoute(
    HandlerType method, String path, List<Verb> verbs, List<String> query, Handler handler) {

  boolean hasPath(String requested) {
    return requested.matches(path.replace(".", "\\.").replaceAll("\\{\\w+}", "[^/]+") + "/?");
  }

  /** Writes the response, or throws an {@link HttpFailure}. May block. */
  interface Handler {
    void answer(PortRequest request) throws IOException, InterruptedException;
  }
}
