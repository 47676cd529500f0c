package io.roster.node.hazelcast.internal;

import com.hazelcast.instance.BuildInfoProvider;
import io.roster.core.internal.log.Loggers;
import io.roster.net.membership.Member;
import io.roster.net.membership.NodeMetadata;
import io.roster.node.hazelcast.port.MemberPort;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * The major and minor version of a node's Hazelcast. Only members with equal ones form a cluster.
 *
 * <p>A node gossips its version as the role {@code hazelcast:VERSION}, because nodes of every
 * release pass roles on, but drop fields that they do not know. Without that role it has 5.7, the
 * version of the releases that announce none.
 */
public record HazelcastVersion(String minor) {

  private static final Logger LOG = Loggers.of(HazelcastVersion.class);

  static final String TESTED = "5.7.0";

  private static final HazelcastVersion UNANNOUNCED = new HazelcastVersion("5.7");
  private static final String ROLE = "hazelcast:";
  private static final int EXAMPLES_MAX = 3;

  /** The version on the class path. */
  public static HazelcastVersion local() {
    return new HazelcastVersion(installed().replaceFirst("^(\\d+\\.\\d+).*", "$1"));
  }

  private static String installed() {
    return BuildInfoProvider.getBuildInfo().getVersion();
  }

  public static HazelcastVersion of(Member member) {
    return member.metadata().roles().stream()
        .filter(role -> role.startsWith(ROLE))
        .map(role -> new HazelcastVersion(role.substring(ROLE.length())))
        .findFirst()
        .orElse(UNANNOUNCED);
  }

  public NodeMetadata announcedIn(NodeMetadata metadata) {
    if (equals(UNANNOUNCED)) {
      return metadata;
    }
    var roles = new TreeSet<>(metadata.roles());
    roles.add(ROLE + minor);
    return metadata.withRoles(Collections.unmodifiableSortedSet(roles));
  }

  /** Whether the members that are up differ in their versions. */
  public static boolean areMixed(List<Member> members) {
    return members.stream().filter(Member::isUp).map(HazelcastVersion::of).distinct().count() > 1;
  }

  /** Lists the members that are up, such as {@code Hazelcast 5.7 on a, b; 5.8 on c}. */
  public static String describe(List<Member> members) {
    return members.stream()
        .filter(Member::isUp)
        .collect(
            Collectors.groupingBy(
                member -> of(member).minor,
                TreeMap::new,
                Collectors.mapping(member -> member.id().name().value(), Collectors.joining(", "))))
        .entrySet()
        .stream()
        .map(entry -> entry.getKey() + " on " + entry.getValue())
        .collect(Collectors.joining("; ", "Hazelcast ", ""));
  }

  /**
   * Logs a warning if the version on the class path is untested.
   *
   * @param root the class from which all users of Hazelcast can be reached
   * @throws IllegalStateException if that version lacks something that they use
   */
  public static void requireUsable(Class<?> root) {
    String version = installed();
    if (version.equals(TESTED)) {
      return;
    }
    var missing = new ArrayList<>(Linkage.missing(root, root.getClassLoader()));
    if (missing.isEmpty()) {
      missing.addAll(MemberPort.missingInternals());
    }
    if (!missing.isEmpty()) {
      throw new IllegalStateException(refusal(version, missing));
    }
    LOG.warn(
        "Hazelcast {} is untested: it has the internals that Roster uses, but they may behave"
            + " differently than in {}",
        version,
        TESTED);
  }

  static String refusal(String version, List<String> missing) {
    int shown = Math.min(missing.size(), EXAMPLES_MAX);
    return ("expected a Hazelcast with the internals of %s, got: %s, which lacks %s%s."
            + " Set the property <hazelcast.version>%1$s</hazelcast.version>")
        .formatted(
            TESTED,
            version,
            String.join(", ", missing.subList(0, shown)),
            shown < missing.size() ? " and " + (missing.size() - shown) + " more" : "");
  }
}
