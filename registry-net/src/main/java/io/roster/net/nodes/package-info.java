/** The other nodes as processes see them: connected or not, and messages when that changes. */
@NullMarked
package io.roster.net.nodes;

import org.jspecify.annotations.NullMarked;
