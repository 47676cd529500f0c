package io.roster.junit;

@OnTheLog
class LoggedOutsideLookupsTest extends OutsideLookupsTest {}
