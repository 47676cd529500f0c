package io.roster.node.hazelcast.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CutConnectionsTest {

  @ParameterizedTest
  @CsvSource({
    "a, c, c, false, c", // the master removes the other end
    "c, a, a, false, abd", // a member that has lost the master goes
    "d, b, b, false, ''", // the younger end waits
    "d, b, b, true, abc", // the younger end goes after the wait
    "b, d, d, true, ''", // the older end stays
    "b, cd, cd, false, acd", // a member with two cuts goes first
    "a, c, '', true, ''", // a silent member with a direct link is left to gossip
    "d, '', b, true, ''", // a relay alone proves nothing
  })
  void one_end_of_a_cut_goes(
      String self, String silent, String relayed, boolean hasWaited, String suspects) {
    var cuts = new CutConnections(self, nodes("abcd"), nodes(silent));

    assertThat(cuts.toSuspect(relayed::contains, hasWaited)).isEqualTo(nodes(suspects));
  }

  private static List<String> nodes(String letters) {
    return letters.chars().mapToObj(Character::toString).toList();
  }
}
