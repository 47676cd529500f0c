/** Runs the quorum protocol in a node, and tells the other parts its state. */
@NullMarked
package io.roster.node.quorum.internal;

import org.jspecify.annotations.NullMarked;
