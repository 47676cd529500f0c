package io.roster.node.fleet;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import java.util.Optional;

/**
 * A desired worker.
 *
 * @param generation increases when a stopped worker is started again
 * @param pid empty while the worker is not running
 * @param belongsOn empty if no node can run it
 * @param isStateLost whether it cannot start because its state is unreachable
 * @param isIdle whether it has an id and no process, and waits for a message to start it
 */
public record WorkerView(
    ProcessName name,
    String workerType,
    long generation,
    Optional<Pid> pid,
    Optional<NodeName> belongsOn,
    boolean isStateLost,
    boolean isIdle) {}
