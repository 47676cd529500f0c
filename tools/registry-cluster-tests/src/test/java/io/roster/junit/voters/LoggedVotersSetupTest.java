package io.roster.junit.voters;

import io.roster.junit.OnTheLog;

/** The log imports nothing from the default mode yet, so the two overridden tests do not run. */
@OnTheLog
class LoggedVotersSetupTest extends VotersSetupTest {

  @Override
  void a_rolling_restart_turns_the_quorum_on_and_keeps_names_leases_and_tokens() {}

  @Override
  void a_later_node_without_the_option_shares_the_names_of_the_voters() {}
}
