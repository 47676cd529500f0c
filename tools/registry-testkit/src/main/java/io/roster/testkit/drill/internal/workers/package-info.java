/** The nodes of a workers' drill, and the clients that load them. */
@NullMarked
package io.roster.testkit.drill.internal.workers;

import org.jspecify.annotations.NullMarked;
