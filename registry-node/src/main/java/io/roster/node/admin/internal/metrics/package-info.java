/** Publishes a node's metrics. */
@NullMarked
package io.roster.node.admin.internal.metrics;

import org.jspecify.annotations.NullMarked;
