package io.roster.junit;

@OnTheLog
class LoggedClusterSupervisionTest extends ClusterSupervisionTest {}
