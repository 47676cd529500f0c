package io.roster.node.admin.internal;

import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.roster.node.admin.AdminRoutes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** A handler for bodies that are not JSON and may be large. It sets its own limits. */
public interface StreamingHandler extends AdminRoutes.Handler {

  /** Returns {@code streams} if it has written the response, or else like any handler. */
  Object answer(AdminRoutes.Request request, Streams streams) throws Exception;

  @Override
  default Object answer(AdminRoutes.Request request) {
    throw new IllegalStateException("invariant: a streaming route has a connection");
  }

  /** The bodies of one request and of its response. */
  record Streams(Context context) {

    public InputStream request() throws IOException {
      return context.req().getInputStream();
    }

    /** A client that asks only for the headers counts as one that has gone. */
    public OutputStream response() throws IOException {
      context.contentType("application/octet-stream");
      if (context.method().equals(HandlerType.HEAD)) {
        throw new IOException("the request is HEAD");
      }
      return context.res().getOutputStream();
    }
  }
}
