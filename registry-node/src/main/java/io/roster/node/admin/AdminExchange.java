package io.roster.node.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import io.javalin.http.Context;
import io.roster.core.internal.budget.Backlog;
import io.roster.core.internal.budget.ByteBudget;
import io.roster.core.internal.budget.Weight;
import io.roster.core.internal.log.Loggers;
import io.roster.node.admin.internal.StreamingHandler;
import io.roster.node.admin.internal.list.ListPage;
import io.roster.node.http.internal.HttpFailure;
import io.roster.node.http.internal.JsonCall;
import io.roster.node.http.internal.RequestBody;
import io.roster.node.http.internal.ResponseBody;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.nio.charset.Charset;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One request to the admin port: reads the body, runs the handler and writes the response. */
record AdminExchange(Context context, ByteBudget budget) {

  private static final Logger LOG = Loggers.of(AdminServer.class);
  private static final String JSON_TYPE = "application/json; charset=utf-8";

  /** What a list holds whose rows are read while it is written. */
  private static final int BATCH_BYTES = 256 << 10;

  /** Roster's routes refuse bytes that are not UTF-8, unless the request names their charset. */
  void answerOwn(AdminRoutes.Handler handler, Map<String, String> segments) {
    String charset = context.characterEncoding();
    boolean isUtf8 = charset == null || charset.equalsIgnoreCase("UTF-8");
    answer(handler, segments, body -> isUtf8 ? body.read(context) : readLeniently(body));
  }

  void answerForModule(AdminRoutes.Handler handler) {
    answer(handler, context.pathParamMap(), this::readLeniently);
  }

  private String readLeniently(RequestBody body) {
    String charset = context.characterEncoding();
    return body.read(
        context, bytes -> new String(bytes, charset == null ? UTF_8 : Charset.forName(charset)));
  }

  private void answer(
      AdminRoutes.Handler handler,
      Map<String, String> segments,
      Function<RequestBody, String> read) {
    // Health checks need no token, so reading the body of a GET would let anyone fill the heap.
    boolean hasText = !ResponseBody.isRead(context) && !(handler instanceof StreamingHandler);
    try (var body = new RequestBody(this::backlog)) {
      write(run(handler, request(segments, hasText ? read.apply(body) : "")));
    } catch (HttpFailure failure) {
      if (hasText) {
        RequestBody.discard(context, failure);
      }
      if (failure.status == 503) {
        context.header("Retry-After", "1");
      }
      fail(context, failure.status, failure.body());
    } catch (IllegalArgumentException e) {
      fail(context, 400, e.getMessage());
    } catch (Exception e) {
      LOG.warn("admin request {} {} failed", context.method(), context.path(), e);
      fail(context, 500, "the request failed; see the node's log");
    }
  }

  /** One for each path, so that a slow recipient does not take the room of others. */
  private Backlog backlog() {
    return budget.named("http", "admin " + context.path());
  }

  private AdminRoutes.Request request(Map<String, String> segments, String body) {
    var query = new LinkedHashMap<String, String>();
    context
        .queryParamMap()
        .forEach((name, values) -> query.put(name, values.isEmpty() ? "" : values.getFirst()));
    return new AdminRoutes.Request(segments, query, body);
  }

  private Object run(AdminRoutes.Handler handler, AdminRoutes.Request request) throws Exception {
    return switch (handler) {
      case StreamingHandler streaming ->
          streaming.answer(request, new StreamingHandler.Streams(context));
      case AdminServer.Keyed keyed ->
          keyed.answer(request, Strings.nullToEmpty(context.header(JsonCall.KEY_HEADER)));
      default -> handler.answer(request);
    };
  }

  private void write(Object answer) {
    try {
      switch (answer) {
        case StreamingHandler.Streams _ -> {}
        case AdminRoutes.Answer(int status, Object body) -> respond(status, body);
        case ListPage<?> page ->
            ResponseBody.send(context, backlog(), heapOf(page), () -> list(page));
        default -> respond(200, answer);
      }
    } catch (IOException e) {
      LOG.debug("admin request {}: the client has not read the response", context.path(), e);
    }
  }

  private void respond(int status, Object body) throws IOException {
    context.status(status);
    byte[] bytes;
    if (body instanceof AdminRoutes.Text(String type, String text)) {
      bytes = text.getBytes(context.contentType(type).responseCharset());
    } else {
      context.contentType(JSON_TYPE);
      bytes = line(body);
    }
    ResponseBody.send(
        context, backlog(), ResponseBody.heapOf(bytes), () -> context.outputStream().write(bytes));
  }

  /** Rows in an envelope are written as one text. */
  private static long heapOf(ListPage<?> page) {
    long rows = page.rows() instanceof Collection<?> all ? Weight.of(all).bytes() : BATCH_BYTES;
    return page.envelope().isPresent() ? 2 * rows : rows;
  }

  private void list(ListPage<?> page) throws IOException {
    page.next()
        .map(query -> "<%s?%s>; rel=\"next\"".formatted(context.path(), query))
        .ifPresent(link -> context.header("Link", link));
    context.header(ListPage.HEADER, "1").contentType(JSON_TYPE);
    var out = new BufferedWriter(new OutputStreamWriter(context.outputStream(), UTF_8));
    page.writeTo(out);
    out.flush();
  }

  static void fail(Context context, int status, @Nullable String reason) {
    fail(context, status, Map.of("error", String.valueOf(reason)));
  }

  private static void fail(Context context, int status, Map<String, ?> body) {
    context.status(status).contentType(JSON_TYPE).result(line(body));
  }

  private static byte[] line(Object body) {
    return (Json.line(body) + "\n").getBytes(UTF_8);
  }
}
