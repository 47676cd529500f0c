package io.roster.core.machine;

import io.roster.core.time.Ticker;
import io.roster.core.time.Timers;
import java.util.concurrent.Executor;

/**
 * Runs tasks and timers one at a time, tasks in the order of submission: a {@link Part}, a Netty
 * event loop, or a simulated node. A closed scheduler drops new tasks.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public interface Scheduler extends Executor, Timers, Ticker {}
