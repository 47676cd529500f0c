package io.roster.node.fleet;

import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import java.time.Duration;

/**
 * A move to or from this node. If it is over, {@code phase} is its result and {@code age} its
 * duration.
 */
public record MoveView(
    ProcessName name, NodeName from, NodeName to, String phase, boolean isOver, Duration age) {}
