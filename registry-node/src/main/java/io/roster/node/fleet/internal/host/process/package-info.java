/** The process in which an activation runs. Start at {@code WorkerProcess}. */
@NullMarked
package io.roster.node.fleet.internal.host.process;

import org.jspecify.annotations.NullMarked;
