package io.roster.node.admin;

import com.google.common.io.Resources;
import io.javalin.http.Context;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The files of the status page. They contain no data, so they need no token. */
final class PageFiles {

  /** The build copies this file from the WebJar, which is 30 times as large. */
  private static final String ECHARTS = "/META-INF/resources/webjars/echarts/5.5.0/";

  private static final String POLICY =
      "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private static final Map<String, String> RESOURCES =
      Map.ofEntries(
          Map.entry("/", "page/index.html"),
          Map.entry("/page/icon.svg", "page/icon.svg"),
          Map.entry("/page/page.css", "page/page.css"),
          Map.entry("/page/page.js", "page/page.js"),
          Map.entry("/page/shared.js", "page/shared.js"),
          Map.entry("/page/registry.js", "page/registry.js"),
          Map.entry("/page/sides.js", "page/sides.js"),
          Map.entry("/page/ring.js", "page/ring.js"),
          Map.entry("/page/history.js", "page/history.js"),
          Map.entry("/page/charts.js", "page/charts.js"),
          Map.entry("/page/types.js", "page/types.js"),
          Map.entry("/page/resources.js", "page/resources.js"),
          Map.entry("/page/details.js", "page/details.js"),
          Map.entry("/page/lists.js", "page/lists.js"),
          Map.entry("/page/stored.js", "page/stored.js"),
          Map.entry("/page/echarts.min.js", ECHARTS + "echarts.min.js"));

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  /** Responses share these arrays. Otherwise each slow reader would hold a copy. */
  private static final Map<String, byte[]> CONTENTS = new ConcurrentHashMap<>();

  static final Set<String> PATHS = RESOURCES.keySet();

  private PageFiles() {}

  static void serve(String path, Context context) {
    var resource = Objects.requireNonNull(RESOURCES.get(path));
    var type = TYPES.get(resource.substring(resource.lastIndexOf('.') + 1));
    context.header("Content-Security-Policy", POLICY);
    context.header("X-Content-Type-Options", "nosniff");
    context.contentType(type + "; charset=utf-8");
    context.result(CONTENTS.computeIfAbsent(resource, PageFiles::read));
  }

  private static byte[] read(String resource) {
    try {
      return Resources.toByteArray(Resources.getResource(PageFiles.class, resource));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
