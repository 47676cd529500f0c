package io.roster.testkit.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.roster.node.cli.Main;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@code drill partition} with and without namespaces. Counts that vary with speed differ. */
@Requires(Requirement.NETNS)
@Timeout(1200)
@Tag("slow")
class SameVerdictsIT {

  private static final String NAMES =
      "names conflicts losers losersTold one none many removedBack replicasEqual";

  @Test
  void for_a_split() {
    assertSame("--split 2,1", NAMES);
  }

  @Test
  void for_one_direction_of_one_connection() {
    assertSame("--cut a-b --one-way", NAMES);
  }

  @Test
  void with_a_quorum() {
    assertSame("--quorum 3", "majorityNodes overlaps staleTokens");
  }

  @Test
  void for_the_leases_of_clients() {
    assertSame("--quorum 3 --fault split", "leases leasesLost overlaps falseAbsences");
  }

  private static void assertSame(String flags, String keys) {
    var relayed = drill(flags + " --no-namespaces");
    var firewalled = drill(flags);

    assertThat(List.of(keys.split(" ")))
        .allSatisfy(
            key -> assertThat(relayed.get(key)).as(key).isNotNull().isEqualTo(firewalled.get(key)));
  }

  private static JsonObject drill(String flags) {
    var out = new StringWriter();
    var err = new StringWriter();
    String line = "drill partition --json --nodes 3 --names 40 --hold 6s " + flags;

    int code = Main.run(new PrintWriter(out), new PrintWriter(err), line.split(" "));

    assertThat(code).as("%s%n%s%s", line, err, out).isZero();
    assertThat(err.toString().contains("a relay on loopback"))
        .as("%s", err)
        .isEqualTo(flags.contains("--no-namespaces"));
    return JsonParser.parseString(out.toString()).getAsJsonObject();
  }
}
