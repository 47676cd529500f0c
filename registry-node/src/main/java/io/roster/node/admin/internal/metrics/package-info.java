/** Publishes a node's metrics, and runs the scans behind them. */
@NullMarked
package io.roster.node.admin.internal.metrics;

import org.jspecify.annotations.NullMarked;
