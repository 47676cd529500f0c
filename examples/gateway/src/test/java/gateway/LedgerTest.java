package gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

class LedgerTest {
  private static final long OLD_TOKEN = 7;
  private static final long NEW_TOKEN = 8;

  private final Ledger ledger;

  LedgerTest(@TempDir Path folder) {
    var database = new DriverManagerDataSource("jdbc:sqlite:" + folder.resolve("test.db"));
    new ResourceDatabasePopulator(new ClassPathResource("schema.sql")).execute(database);
    ledger = new Ledger(JdbcClient.create(database));
  }

  @Test
  void a_new_owner_gets_the_count_and_the_old_one_can_no_longer_change_it() {
    ledger.takeOver("ada", OLD_TOKEN);
    ledger.save("ada", OLD_TOKEN, 1);

    assertThat(ledger.takeOver("ada", NEW_TOKEN)).contains(1L);

    assertThat(ledger.save("ada", OLD_TOKEN, 2)).isFalse();
    assertThat(ledger.takeOver("ada", OLD_TOKEN)).isEmpty();
    assertThat(ledger.save("ada", NEW_TOKEN, 2)).isTrue();
  }

  @Test
  void a_former_leader_cannot_change_the_report() {
    ledger.updateReport(NEW_TOKEN);
    ledger.takeOver("ada", OLD_TOKEN);

    assertThat(ledger.updateReport(OLD_TOKEN)).isFalse();

    assertThat(ledger.report()).contains(new Ledger.Report(0, 0));
    assertThat(ledger.updateReport(NEW_TOKEN)).isTrue();
    assertThat(ledger.report()).contains(new Ledger.Report(1, 0));
  }
}
