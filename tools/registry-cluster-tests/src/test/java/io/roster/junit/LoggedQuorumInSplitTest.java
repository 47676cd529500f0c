package io.roster.junit;

@OnTheLog
class LoggedQuorumInSplitTest extends QuorumInSplitTest {}
