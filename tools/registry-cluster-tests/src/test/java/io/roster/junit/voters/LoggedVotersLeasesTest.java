package io.roster.junit.voters;

import io.roster.junit.OnTheLog;

@OnTheLog
class LoggedVotersLeasesTest extends VotersLeasesTest {}
