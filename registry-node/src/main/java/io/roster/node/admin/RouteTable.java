package io.roster.node.admin;

import com.google.common.base.Splitter;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Collects routes before the admin port opens: first those of the modules, then Roster's. A module
 * may be older than a route of Roster, so the two may overlap. Not thread-safe.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public final class RouteTable implements AdminRoutes {

  /** No module has ever had these routes. Never add one: a module may have it already. */
  private static final Map<String, String> RESERVED =
      Map.of(
          "GET",
          """
          /conflicts /doctor /functions /groups /groups/{scope}/{group} /health/live /health/ready
          /kept-states /kept-states/{worker}/{id} /keys /locks /members /metrics /moves /names
          /names/{name} /names/{name}/process /nodes /nodes/{node}/names/{name}/process /picture
          /process-types /processes /topics /types /verdict /workers
          """,
          "POST",
          """
          /drain /keys /keys/{id}/remove /keys/{id}/use /names/{name}/call /names/{name}/kill
          /names/{name}/send /nodes/connect /nodes/{node}/disconnect /nodes/{node}/drain
          /nodes/{node}/functions/{name} /nodes/{node}/ping /nodes/{node}/undrain /topics/{topic}
          /undrain /workers/{name}
          """,
          "DELETE",
          "/kept-states/{worker}/{id} /workers/{name}");

  private final List<Entry> entries = new ArrayList<>();
  private final List<Entry> ofModules = new ArrayList<>();

  record Entry(String method, String path, Handler handler) {

    /** The decoded path parameters, if the path of a request matches. */
    Optional<Map<String, String>> match(String requested) {
      var segments = Splitter.on('/').omitEmptyStrings();
      List<String> wanted = segments.splitToList(path);
      List<String> given = segments.splitToList(requested);
      if (wanted.size() != given.size()) {
        return Optional.empty();
      }
      var parameters = new HashMap<String, String>();
      for (int i = 0; i < wanted.size(); i++) {
        if (wanted.get(i).startsWith("{")) {
          parameters.put(
              wanted.get(i).replaceAll("[{}]", ""),
              URLDecoder.decode(given.get(i).replace("+", "%2B"), StandardCharsets.UTF_8));
        } else if (!wanted.get(i).equals(given.get(i))) {
          return Optional.empty();
        }
      }
      return Optional.of(parameters);
    }
  }

  @Override
  public void get(String path, Handler handler) {
    add("GET", path, handler);
  }

  @Override
  public void post(String path, Handler handler) {
    add("POST", path, handler);
  }

  @Override
  public void delete(String path, Handler handler) {
    add("DELETE", path, handler);
  }

  /** Declares that the routes so far belong to modules. */
  void endModules() {
    requireNoneReserved();
    ofModules.addAll(entries);
    entries.clear();
  }

  /**
   * Checks the routes of modules.
   *
   * @hidden Internal: only Roster calls it.
   */
  public void requireNoneReserved() {
    for (Entry entry : entries) {
      if (List.of(RESERVED.getOrDefault(entry.method, "").split("\\s", -1)).contains(entry.path)) {
        throw taken(entry.method, entry.path);
      }
    }
  }

  /** Roster's own routes. */
  List<Entry> entries() {
    return List.copyOf(entries);
  }

  List<Entry> ofModules() {
    return List.copyOf(ofModules);
  }

  boolean isOfModule(String method, String path) {
    return has(ofModules, method, path);
  }

  void add(String method, String path, Handler handler) {
    if (!path.matches("(/([A-Za-z0-9._-]+|\\{[a-z]+}))+")) {
      throw new IllegalArgumentException(
          "expected a path such as /orders/{name}, got: \"" + path + "\"");
    }
    if (has(entries, method, path)) {
      throw taken(method, path);
    }
    entries.add(new Entry(method, path, handler));
  }

  private static boolean has(List<Entry> entries, String method, String path) {
    return entries.stream().anyMatch(it -> it.method.equals(method) && it.path.equals(path));
  }

  private static IllegalArgumentException taken(String method, String path) {
    return new IllegalArgumentException(
        "expected a path that is not taken, got: " + method + " " + path);
  }
}
