package io.roster.node.http.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.net.wire.RegistryReply;
import io.roster.node.http.internal.HttpFailure.Code;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.leases.internal.SharedWatches;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Sends the names that a token allows, and their changes, as server-sent events. Thread-safe. */
final class WatchRoute implements SharedWatches.Format {

  private static final String WATCH = "/v1/watch";
  private static final String EVENT_STREAM = "text/event-stream";

  /** Only a write shows that the reader of a watch has gone. */
  private static final Duration HEARTBEAT = Duration.ofSeconds(2);

  /** The kernel would take megabytes for a client that does not read, and the node write them. */
  private static final int SOCKET_BYTES = 64 << 10;

  private final LookupRoutes lookups;
  private final HttpTokens tokens;
  private final SharedWatches watches;

  WatchRoute(LookupRoutes lookups, HttpTokens tokens, ByteBudget budget) {
    this.lookups = lookups;
    this.tokens = tokens;
    watches = new SharedWatches(lookups.directory(), budget, this);
  }

  HttpRoute route() {
    return new HttpRoute(
        HandlerType.GET, WATCH, List.of(Verb.WATCH), List.of("prefix"), this::watch);
  }

  private void watch(PortRequest request) throws IOException, InterruptedException {
    HttpToken token = request.token();
    String prefix = LookupRoutes.prefix(request);
    try (var watch = PortRequest.valid(() -> watches.watch(prefix, token.stems()))) {
      byte[] events = next(watch, token);
      beginEvents(request.context());
      if (request.context().method().equals(HandlerType.HEAD)) {
        request.write(""); // sends the headers without a length
        return;
      }
      if (HttpSocket.socketOf(request.context()).getTransport() instanceof SocketChannel socket) {
        socket.setOption(StandardSocketOptions.SO_SNDBUF, SOCKET_BYTES);
      }
      request.write(event("snapshot", Map.of()));
      try {
        for (; ; events = next(watch, token)) {
          request.write(events);
        }
      } catch (HttpFailure end) {
        request.write(event("failure", end.body()));
        request.context().res().getOutputStream().close();
      }
    } catch (SharedWatches.EndedException e) {
      throw HttpFailure.of(e.reason);
    }
  }

  private byte[] next(SharedWatches.Watch watch, HttpToken token) throws InterruptedException {
    byte[] events;
    try {
      events = watch.next(HEARTBEAT);
    } catch (SharedWatches.EndedException e) {
      throw HttpFailure.of(e.reason);
    }
    if (!tokens.find(token.sha256()).equals(Optional.of(token))) {
      throw Code.UNAUTHORIZED.because("the token was changed or revoked");
    }
    return events.length == 0 ? ":\n\n".getBytes(UTF_8) : events;
  }

  @Override
  public byte[] registered(RegistryReply.Entry entry) {
    return event("registered", lookups.name(entry)).getBytes(UTF_8);
  }

  @Override
  public byte[] unregistered(String name) {
    return event("unregistered", Map.of("name", name)).getBytes(UTF_8);
  }

  @Override
  public byte[] synced() {
    return event("synced", Map.of()).getBytes(UTF_8);
  }

  static boolean asksForEvents(Context context, @Nullable HttpRoute route) {
    return route != null
        && route.path().equals(WATCH)
        && Ascii.toLowerCase(Strings.nullToEmpty(context.header("Accept"))).contains(EVENT_STREAM);
  }

  /** Sets the headers of a stream, and returns its whole body. */
  static byte[] refusalAsEvent(Context context, HttpFailure failure) {
    beginEvents(context);
    return ("retry: 1000\n" + event("failure", failure.body())).getBytes(UTF_8);
  }

  private static void beginEvents(Context context) {
    context
        .contentType(EVENT_STREAM + "; charset=utf-8")
        .header("Cache-Control", "no-cache, no-transform")
        .header("X-Accel-Buffering", "no");
  }

  private static String event(String name, Object data) {
    return "event: " + name + "\ndata: " + PortRequest.JSON.toJson(data) + "\n\n";
  }
}
