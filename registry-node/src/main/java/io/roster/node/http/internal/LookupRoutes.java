package io.roster.node.http.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.roster.core.identity.Pid;
import io.roster.core.internal.budget.Backlog;
import io.roster.net.wire.RegistryReply;
import io.roster.node.http.internal.HttpFailure.Code;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.leases.internal.LeaseDirectory;
import io.roster.node.leases.internal.NameDirectory;
import io.roster.node.leases.internal.NameFeed;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds and watches the names that a token allows, and lists groups. */
record LookupRoutes(NameDirectory directory, LeaseDirectory leases, HttpTokens tokens) {

  private static final int PAGE_MAX = 1_000;
  private static final String WATCH = "/v1/watch";
  private static final String EVENT_STREAM = "text/event-stream";

  /** Only a write shows that the reader of a watch has gone. */
  private static final Duration HEARTBEAT = Duration.ofSeconds(2);

  /** For a lease, {@code node} is its host. A holder outside the cluster has no node. */
  private record Name(
      String name,
      String owner,
      String node,
      @Nullable String holderNode,
      Map<String, String> metadata) {}

  private record Page(List<Name> names, @Nullable String next) {}

  private record Member(String pid, String node) {
    static Member of(Pid pid) {
      return new Member(pid.toString(), pid.nodeName().value());
    }
  }

  List<HttpRoute> routes() {
    var find = List.of(Verb.FIND);
    return List.of(
        new HttpRoute(
            HandlerType.GET, "/v1/names", find, List.of("prefix", "after", "limit"), this::list),
        new HttpRoute(HandlerType.GET, "/v1/names/{name}", find, List.of("consistent"), this::find),
        new HttpRoute(HandlerType.GET, "/v1/groups/{group}", find, List.of(), this::group),
        new HttpRoute(HandlerType.GET, WATCH, List.of(Verb.WATCH), List.of("prefix"), this::watch));
  }

  private void list(PortRequest request) throws IOException {
    int limit = request.number("limit", PAGE_MAX, 1, PAGE_MAX);
    List<RegistryReply.Entry> found =
        PortRequest.valid(
            () ->
                directory.names(
                    prefix(request),
                    request.token().stems(),
                    request.query("after", ""),
                    limit + 1));
    List<Name> names = found.stream().limit(limit).map(this::name).toList();
    request.respond(200, new Page(names, found.size() > limit ? names.getLast().name() : null));
  }

  private void find(PortRequest request) throws IOException {
    String name = request.allowed(request.segment("name")).value();
    String consistent = request.query("consistent", "false");
    if (!consistent.equals("true") && !consistent.equals("false")) {
      throw Code.BAD_REQUEST.expected("true or false as consistent", consistent);
    }
    request.respond(
        200,
        (consistent.equals("true")
                ? PortRequest.valid(() -> directory.currentName(name))
                : directory.name(name))
            .map(this::name)
            .orElseThrow(() -> Code.NO_SUCH_NAME.because("no such name: " + name)));
  }

  private Name name(RegistryReply.Entry entry) {
    String node = entry.owner().nodeName().value();
    String holderNode = leases.find(entry.owner()).map(it -> it.origin().node()).orElse(node);
    return new Name(
        entry.name(),
        entry.owner().toString(),
        node,
        Strings.emptyToNull(holderNode),
        entry.metadata());
  }

  /** A large group is written in parts, so a slow reader holds only the references to its pids. */
  private void group(PortRequest request) throws IOException {
    List<Pid> pids = directory.groups.all(request.allowed(request.segment("group")).value());
    if (pids.size() <= PAGE_MAX) {
      request.respond(200, Map.of("members", Lists.transform(pids, Member::of)));
      return;
    }
    Backlog backlog = request.backlogs().get();
    long bytes = (long) Long.BYTES * pids.size();
    if (!backlog.tryAdd(bytes)) {
      throw Code.OVERLOADED.because("the node has no room for the list of members");
    }
    try {
      String before = "{\"members\":[";
      for (List<Pid> part : Lists.partition(pids, PAGE_MAX)) {
        String array =
            directory.groups.inTurn(
                () -> PortRequest.JSON.toJson(Lists.transform(part, Member::of)));
        request.write(before + array.substring(1, array.length() - 1));
        before = ",";
      }
      request.write("]}\n");
    } finally {
      backlog.release(bytes);
    }
  }

  static String prefix(PortRequest request) {
    String prefix = request.query("prefix", "");
    if (!request.token().allowsSomeOf(prefix)) {
      throw Code.FORBIDDEN.expected(
          "a prefix that overlaps one of "
              + request.token().prefixes()
              + " and does not begin with $",
          prefix);
    }
    return prefix;
  }

  private void watch(PortRequest request) throws IOException, InterruptedException {
    HttpToken token = request.token();
    try (NameFeed feed = PortRequest.valid(() -> directory.watch(prefix(request), token.stems()))) {
      RegistryReply.Changes changes = next(feed, token);
      beginEvents(request.context());
      if (request.context().method().equals(HandlerType.HEAD)) {
        request.write(""); // sends the headers without a length
        return;
      }
      request.write(event("snapshot", Map.of()));
      try {
        for (boolean wasSynced = false; ; changes = next(feed, token)) {
          request.write(events(changes, wasSynced));
          wasSynced = changes.isSynced();
        }
      } catch (HttpFailure end) {
        request.write(event("failure", end.body()));
        request.context().res().getOutputStream().close();
      }
    }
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

  private RegistryReply.Changes next(NameFeed feed, HttpToken token) throws InterruptedException {
    RegistryReply reply = feed.next(HEARTBEAT);
    if (reply instanceof RegistryReply.Failed failed) {
      throw HttpFailure.of(failed);
    }
    if (!tokens.find(token.sha256()).equals(Optional.of(token))) {
      throw Code.UNAUTHORIZED.because("the token was changed or revoked");
    }
    return (RegistryReply.Changes) reply;
  }

  private String events(RegistryReply.Changes changes, boolean wasSynced) {
    var text = new StringBuilder();
    changes
        .unregistered()
        .forEach(name -> text.append(event("unregistered", Map.of("name", name))));
    changes.registered().forEach(entry -> text.append(event("registered", name(entry))));
    if (changes.isSynced() && !wasSynced) {
      text.append(event("synced", Map.of()));
    }
    return text.isEmpty() ? ":\n\n" : text.toString();
  }

  private static String event(String name, Object data) {
    return "event: " + name + "\ndata: " + PortRequest.JSON.toJson(data) + "\n\n";
  }
}
