package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.roster.testkit.postgres.LocalPostgres;
import io.roster.testkit.requirement.Requirement;
import io.roster.testkit.requirement.Requires;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Promotes a lagging standby under a released node and a new one. */
@Tag("compatibility")
@Tag("slow")
@Requires(Requirement.POSTGRES)
class MixedFailoverIT {

  private static final int WORKERS = 10;

  @Test
  @Timeout(value = 15, unit = MINUTES)
  void the_workers_of_the_released_node_reload_too() throws Exception {
    try (var server = LocalPostgres.start();
        var standby = server.startStandby();
        var lab = Lab.withBank("mixed-failover")) {
      lab.setOption("roster.store", server.url("127.0.0.1", standby));
      var old = lab.node(Build.lastRelease(), "a");
      old.awaitReady();
      for (int i = 0; i < WORKERS; i++) {
        var _ = old.admin().send("POST /workers/w" + i + "?type=office", "\"owner\"");
      }
      String before = old.admin().awaitRows("/workers", MixedFailoverIT::areRunning).toString();
      server.awaitReplayOn(standby);
      var _ = standby.stall();
      var current = lab.node(Build.current(), "b", "a");
      current.awaitReady();

      server.kill();
      standby.promote();

      // The shards that have stayed on the released node are the same on both servers.
      old.admin()
          .awaitRows(
              "/workers",
              rows ->
                  areRunning(rows)
                      && rows.stream().noneMatch(it -> before.contains(it.get("pid").toString())));
      Lab.patiently("the warning")
          .untilAsserted(() -> assertThat(current.jvm().log()).content().contains("gone back"));
    }
  }

  private static boolean areRunning(List<JsonObject> rows) {
    return rows.size() == WORKERS
        && rows.stream().allMatch(it -> it.get("status").getAsString().equals("running"));
  }
}
