/** The {@code roster bench} command: runs workloads and compares them with other systems. */
@NullMarked
package io.roster.bench;

import org.jspecify.annotations.NullMarked;
