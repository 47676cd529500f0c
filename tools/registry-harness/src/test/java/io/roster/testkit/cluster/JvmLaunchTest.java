package io.roster.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JvmLaunchTest {

  @ParameterizedTest
  @ValueSource(strings = {"ROSTER_STORE", "ROSTER_CLUSTER_SEEDS", "ROSTER_DATA_DIR", "ROSTER_PORT"})
  void the_addresses_and_files_of_a_real_node_are_not_inherited(String variable) {
    assertThat(JvmLaunch.isSettingOfAnotherNode(variable)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"PATH", "ROSTER_STOP_DRAIN", "ROSTER_MAILBOX_MAX", "ROSTER_STORE_PASSWORD_FILE"})
  void times_limits_and_the_database_login_are_inherited(String variable) {
    assertThat(JvmLaunch.isSettingOfAnotherNode(variable)).isFalse();
  }
}
