package io.roster.net.internal.call;

import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import io.roster.net.transport.ClientDialer;
import java.time.InstantSource;

/**
 * A client's network and clocks, which a test cluster replaces. The timeouts of calls always follow
 * real time.
 *
 * @param ticker with {@code timers}, drives leases, watches and the search for a node
 * @param clock dates the deadlines of exactly-once calls
 */
public record ClientPlatform(
    ClientDialer dialer, Ticker ticker, Timers timers, InstantSource clock) {}
