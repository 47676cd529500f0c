/** The decisions about sick nodes, without clock, thread or socket. Start at HealthMachine. */
@NullMarked
package io.roster.node.health.internal.protocol;

import org.jspecify.annotations.NullMarked;
