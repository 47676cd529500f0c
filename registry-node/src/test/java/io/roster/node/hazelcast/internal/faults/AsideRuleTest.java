package io.roster.node.hazelcast.internal.faults;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.net.membership.Member;
import io.roster.net.membership.MemberState;
import io.roster.net.membership.NodeMetadata;
import io.roster.node.hazelcast.internal.Views;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each letter is a node, and s and t are set aside. "a-" is dead, "a?" starts, "a!" is outnumbered,
 * and "s+" has unshared writes.
 */
class AsideRuleTest {

  private static final InetSocketAddress ADDRESS =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the master drops a sick member, a, a b s, abs, as sb, s",
    "the others wait for a healthy master, b, a b s, abs, as sb, ''",
    "and then keep the node out, b, a b s, ab, ab, s",
    "also while it seems dead, b, a b s-, ab, ab, s",
    "all members drop a sick master, b, a b s, sab, as sb, s",
    "and the sick heir of a dead master, c, a- b c s, asbc, ab sb, s",
    "a sick node drops nobody, s, a b c s t, stabc, '', ''",
    "a node may bring what it has written alone, a, a b s+, ab, ab, ''",
    "a last copy stays, a, a b s, abs, s ab, ''",
    "a copy on a dead node does not count, a, a b c- s, abcs, sc, ''",
    "one of two sick holders stays, a, a b c s t, abcst, st, s",
    "names need no copy, a, a b c s t, abcst, '', st",
    "a node is taken back if the rest is no majority, a, a b- s, a, '', ''",
    "a node that is starting makes no majority, a, a b? s, as, '', ''",
    "the part with the latest states keeps its majority, b, a! b s, sb, sb, ''",
    "and an evicted node may join that part, a, a! b s, a, a, ''",
    "healthy nodes that are all alone join only each other, a, a! b! s!, a, a, s",
  })
  void whom_a_member_ignores(ArgumentsAccessor row) {
    var rule = rule(row.getString(1), row.getString(2), row.getString(3));
    var holders = words(row.getString(4)).map(it -> Set.copyOf(ids(it))).toList();

    assertThat(rule.ignored(holders)).isEqualTo(names(row.getString(5)));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "not a healthy node, a, a b s, ab, false",
    "before it has noticed its exclusion, s, a b s, abs, true",
    "afterwards, s, a b s, s, true",
    "while it reaches nobody, s, a- b- s, s, true",
    "or only another sick node, s, a- b- c- s t, st, true",
    "not once the others need it, s, a b- s, as, false",
  })
  void who_stands_aside(String when, String self, String gossip, String members, boolean does) {
    assertThat(rule(self, gossip, members).standsAside()).as(when).isEqualTo(does);
  }

  @ParameterizedTest
  @CsvSource({"a, a b s, false", "s, a b s, true", "s, a b- s, false", "s, a b s+, false"})
  void a_sick_node_tries_to_merge_only_if_it_is_needed(
      String self, String gossip, boolean isKeptOut) {
    assertThat(rule(self, gossip, self).isKeptOut()).isEqualTo(isKeptOut);
  }

  private static AsideRule rule(String self, String gossip, String members) {
    return new AsideRule(
        member(self).id(),
        names(gossip.replaceAll("[^st]", "")),
        words(gossip).map(AsideRuleTest::member).toList(),
        ids(members));
  }

  private static Member member(String word) {
    return new Member(
        new NodeId(new NodeName(word.substring(0, 1)), 1),
        ADDRESS,
        word.endsWith("-") ? MemberState.DEAD : MemberState.ALIVE,
        1,
        UnsharedWrites.announced(NodeMetadata.PLAIN, word.endsWith("+"))
            .withArbiter(ADDRESS)
            .withArbiterReady(!word.endsWith("?"))
            .withArbiterOutnumbered(word.endsWith("!")));
  }

  private static Stream<String> words(String text) {
    return Splitter.on(' ').omitEmptyStrings().splitToStream(text);
  }

  private static List<String> ids(String letters) {
    return letters.chars().mapToObj(it -> Character.toString(it) + "#1").toList();
  }

  private static Set<NodeName> names(String letters) {
    return ids(letters).stream().map(Views::nameOf).collect(Collectors.toSet());
  }
}
