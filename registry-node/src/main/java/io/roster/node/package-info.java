/** Starts and stops a node ({@link io.roster.node.RosterNode}) with the application's modules. */
@NullMarked
package io.roster.node;

import org.jspecify.annotations.NullMarked;
