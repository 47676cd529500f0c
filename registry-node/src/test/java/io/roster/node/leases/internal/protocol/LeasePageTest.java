package io.roster.node.leases.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.leases.internal.message.LeaseMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The specification has the same names as the code. */
class LeasePageTest {
  private final String page;

  LeasePageTest() throws IOException {
    page = Files.readString(Path.of("../docs/contributors/internals/leases.md"));
  }

  @Test
  void it_defines_every_message() {
    assertThat(definedIn("Messages"))
        .hasSameElementsAs(
            Stream.of(LeaseMessage.class.getPermittedSubclasses())
                .map(Class::getSimpleName)
                .toList());
  }

  @Test
  void it_defines_every_state() {
    var states =
        Stream.<Enum<?>>concat(
            Stream.of(HostedLease.Phase.values()), Stream.of(LeaseNames.State.values()));
    assertThat(definedIn("States")).isEqualTo(states.map(Enum::name).toList());
  }

  @Test
  void its_rules_are_those_that_the_code_marks() throws IOException {
    var marked = new ArrayList<String>();
    try (var node = Files.walk(Path.of("src/main/java/io/roster/node/leases"));
        var client =
            Files.walk(Path.of("../registry-net/src/main/java/io/roster/net/internal/lease"))) {
      for (Path file : Stream.concat(node, client).filter(Files::isRegularFile).toList()) {
        marked.addAll(find("Rule ([A-Z_]{2,})", Files.readString(file)));
      }
    }
    assertThat(definedIn("Rules")).isNotEmpty().hasSameElementsAs(marked);
  }

  /** The names in the first column of a section's tables. */
  private List<String> definedIn(String heading) {
    String section = find("(?s)\n## " + heading + "\\R(.*?)\n## ", page).getFirst();
    return find("`(\\w+)`", String.join("", find("(?m)^\\|(.*?)\\|", section)));
  }

  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(it -> it.group(1)).toList();
  }
}
