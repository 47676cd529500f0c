package io.roster.junit;

@OnTheLog
class LoggedClientLeasesTest extends ClientLeasesTest {}
