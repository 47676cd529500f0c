/** The optional quorum, under which only one side of a split decides. */
@NullMarked
package io.roster.node.quorum;

import org.jspecify.annotations.NullMarked;
