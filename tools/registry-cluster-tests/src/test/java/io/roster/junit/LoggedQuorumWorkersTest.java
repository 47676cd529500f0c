package io.roster.junit;

@OnTheLog
class LoggedQuorumWorkersTest extends QuorumWorkersTest {}
