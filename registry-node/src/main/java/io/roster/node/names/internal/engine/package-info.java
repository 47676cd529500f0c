/** The seam between a node's names and what decides them. */
@NullMarked
package io.roster.node.names.internal.engine;

import org.jspecify.annotations.NullMarked;
