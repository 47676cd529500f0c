package io.roster.testkit.histories;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.core.naming.Registration;
import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import io.roster.node.RosterNode;
import io.roster.testkit.histories.ClusterRun.Setting;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Cleaning up delays nobody. It judges an order, because a time would depend on the machine. */
@Tag("slow")
class MassOfExitsTest {
  private static final int OWNERS = 30_000;
  private static final int BATCH = 500;

  @ParameterizedTest
  @EnumSource
  void a_request_overtakes_the_releases_of_many_earlier_exits(Setting setting) {
    try (var run = new ClusterRun(setting, 1, List.of())) {
      run.reachSetting();
      RosterNode home = run.node("a");
      RosterNode other = run.node("b");
      var owners = new HashMap<ProcessName, Pid>();
      while (owners.size() < OWNERS) {
        var batch = new HashMap<ProcessName, Pid>();
        for (int i = owners.size(); batch.size() < BATCH; i++) {
          batch.put(new ProcessName("many/" + i), home.system().spawn(ProcessContext::receive));
        }
        var _ = home.names().registerAll(batch);
        owners.putAll(batch);
      }
      run.faults.settle();
      assertThat(other.names().count("many/")).isEqualTo(OWNERS);

      CompletableFuture<Long> leftAtGrant =
          run.faults.whileBusy(
              () -> {
                owners.values().forEach(pid -> home.system().exit(pid, ExitReason.killed()));
                await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> owners.values().stream().noneMatch(home.system()::isAlive));
                Pid pid = home.system().spawn(ProcessContext::receive);
                return home.names()
                    .registerAsync(new ProcessName("new"), pid, Map.of())
                    .thenApply(
                        result -> {
                          assertThat(result).isInstanceOf(Registration.Registered.class);
                          return other.names().count("many/");
                        });
              });
      run.faults.settle();

      assertThat(leftAtGrant.join()).as("releases that it overtook").isGreaterThan(OWNERS / 10);
      assertThat(other.names().count("many/")).isZero();
    }
  }
}
