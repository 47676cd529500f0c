/** The commands that inspect, export and import workers. */
@NullMarked
package io.roster.node.cli.internal.workers;

import org.jspecify.annotations.NullMarked;
