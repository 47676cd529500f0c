package io.roster.node.leases.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.net.wire.RegistryWire;
import io.roster.node.leases.internal.message.EndCause;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage.End;
import io.roster.node.leases.internal.message.LeaseVersion;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndCauseTest {
  private static final LeaseKey KEY = LeaseKey.of("id");
  private static final RegistryWire<End> NEW = new RegistryWire<>(End.class);
  private static final RegistryWire<ReleasedEnd> OLD = new RegistryWire<>(ReleasedEnd.class);

  record ReleasedEnd(LeaseKey key, String reason, boolean isFinal, List<LeaseVersion> history) {}

  @ParameterizedTest
  @CsvSource({
    "its holder closed it, CLOSED",
    "an operator ended it, OPERATOR",
    "it was not renewed in time, EXPIRED",
    "'it has expired, or its node has failed', EXPIRED",
    "it lost x, LOST"
  })
  void the_words_of_a_released_node_give_the_cause(String words, EndCause cause) throws Exception {
    var bytes = OLD.encode(new ReleasedEnd(KEY, words, true, List.of()));

    assertThat(NEW.decode(bytes).cause()).isEqualTo(cause);
  }

  @Test
  void the_code_decides_and_a_released_node_gets_the_words() throws Exception {
    var bytes = NEW.encode(new End(KEY, "words", true, List.of(), Optional.of(EndCause.CLOSED)));

    assertThat(NEW.decode(bytes).cause()).isEqualTo(EndCause.CLOSED);
    assertThat(OLD.decode(bytes).reason()).isEqualTo("words");
  }
}
