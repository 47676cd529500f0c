package io.roster.node.http.internal;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import com.google.gson.stream.JsonWriter;
import io.javalin.http.HandlerType;
import io.roster.core.identity.Pid;
import io.roster.net.wire.RegistryReply;
import io.roster.node.http.internal.HttpFailure.Code;
import io.roster.node.http.internal.HttpToken.Verb;
import io.roster.node.leases.internal.LeaseDirectory;
import io.roster.node.leases.internal.NameDirectory;
import java.io.CharArrayWriter;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the names that a token allows, and lists groups. */
record LookupRoutes(NameDirectory directory, LeaseDirectory leases) {

  private static final int PAGE_MAX = 1_000;

  /** What the text of one part of a large group holds. */
  private static final int PART_BYTES = 128 * PAGE_MAX;

  /** For a lease, {@code node} is its host. A holder outside the cluster has no node. */
  record Name(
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
        new HttpRoute(HandlerType.GET, "/v1/groups/{group}", find, List.of(), this::group));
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

  Name name(RegistryReply.Entry entry) {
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
    long heapBytes = (long) Long.BYTES * pids.size() + PART_BYTES;
    ResponseBody.send(
        request.context(), request.backlogs().get(), heapBytes, () -> writeInParts(request, pids));
  }

  private void writeInParts(PortRequest request, List<Pid> pids) throws IOException {
    var text = new CharArrayWriter();
    JsonWriter json = PortRequest.JSON.newJsonWriter(text);
    json.beginObject().name("members").beginArray();
    for (List<Pid> part : Lists.partition(pids, PAGE_MAX)) {
      request.write(
          directory.groups.inTurn(
              () -> {
                part.forEach(pid -> PortRequest.JSON.toJson(Member.of(pid), Member.class, json));
                return text.toString();
              }));
      text.reset();
    }
    json.endArray().endObject();
    request.write(text + "\n");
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
}
