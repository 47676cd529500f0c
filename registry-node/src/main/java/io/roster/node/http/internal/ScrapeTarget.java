package io.roster.node.http.internal;

import com.google.common.base.Ascii;
import com.google.common.net.InetAddresses;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A name as Prometheus discovers it. The components are JSON keys. Prometheus rejects a whole list
 * for one invalid label, and takes its settings from labels that begin with two underscores.
 */
record ScrapeTarget(List<String> targets, Map<String, String> labels) {

  static final String ADDRESS = "address";

  private static final Pattern NOT_IN_LABEL = Pattern.compile("\\W|^(?=\\d)");

  /** {@code URI} would refuse the underscores in the host names of containers. */
  private static final Pattern ADDRESS_FORM =
      Pattern.compile(
          "(?:(?<scheme>(?i:https?))://)?(?<host>\\w[\\w.-]{0,253}|\\[[\\p{XDigit}:.]+])"
              + "(?::(?<port>\\d{1,5}))?(?<path>[/?#]\\S*)?");

  /** Empty if the metadata has no usable address. */
  static Optional<ScrapeTarget> of(String name, Map<String, String> metadata) {
    return hostAndPort(metadata.getOrDefault(ADDRESS, ""))
        .map(target -> new ScrapeTarget(List.of(target), labelsOf(name, metadata)));
  }

  private static Optional<String> hostAndPort(String address) {
    Matcher parts = ADDRESS_FORM.matcher(address.strip());
    if (!parts.matches()) {
      return Optional.empty();
    }
    String scheme = parts.group("scheme");
    String host = parts.group("host");
    String digits = parts.group("port");
    if (scheme == null && (digits == null || parts.group("path") != null)) {
      return Optional.empty();
    }
    int usual = scheme != null && Ascii.equalsIgnoreCase(scheme, "https") ? 443 : 80;
    int port = digits == null ? usual : Integer.parseInt(digits);
    boolean isHost = !host.startsWith("[") || InetAddresses.isUriInetAddress(host);
    return isHost && port >= 1 && port <= 65_535
        ? Optional.of(host + ":" + port)
        : Optional.empty();
  }

  private static Map<String, String> labelsOf(String name, Map<String, String> metadata) {
    var labels = new TreeMap<String, String>();
    // In order, so that all nodes decide alike between keys that give the same label.
    for (var entry : new TreeMap<>(metadata).entrySet()) {
      String label = NOT_IN_LABEL.matcher(entry.getKey()).replaceAll("_");
      if (!label.isEmpty() && !label.startsWith("__")) {
        labels.putIfAbsent(label, metadata.getOrDefault(label, entry.getValue()));
      }
    }
    labels.put("__meta_roster_name", name);
    return labels;
  }
}
