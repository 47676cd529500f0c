package io.roster.junit;

@OnTheLog
class LoggedStandbyChildrenTest extends StandbyChildrenTest {}
