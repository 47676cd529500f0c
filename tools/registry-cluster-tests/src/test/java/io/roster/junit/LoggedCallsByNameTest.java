package io.roster.junit;

@OnTheLog
class LoggedCallsByNameTest extends CallsByNameTest {}
