package io.roster.node.names.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.claim.Claim;
import io.roster.node.names.claim.Resolver;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OwnStreamTest {
  @Test
  void many_labels_make_smaller_parts_and_no_claim_changes_on_the_way() {
    var self = new NodeId(new NodeName("a"), 1);
    var state = new TableState(self, Resolver.KEEP_OLDER, (size, _) -> size);
    Map<String, String> labels =
        IntStream.range(0, 100).boxed().collect(Collectors.toMap(i -> "k" + i, _ -> "v"));
    List<Claim> claims =
        IntStream.range(100, 200)
            .mapToObj(
                i ->
                    Claim.first(
                        new ProcessName("é" + i), i, new Pid(self, 7), state.nextId(), labels))
            .toList();
    claims.forEach(state::hold);

    assertThat(Streams.stream(state.own.snapshot()).map(NamesMessage.Snapshot.class::cast))
        .hasSize(3)
        .flatMap(NamesMessage.Snapshot::claims)
        .isEqualTo(claims);
    assertThat(state.own.since(0)).isEqualTo(state.own.takeUnsent());
  }
}
