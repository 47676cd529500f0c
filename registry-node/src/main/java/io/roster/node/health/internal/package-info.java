/** Finds sick nodes, and tells the other parts which of them are set aside. */
@NullMarked
package io.roster.node.health.internal;

import org.jspecify.annotations.NullMarked;
