/** Claims to names and the rules that resolve conflicts between them. */
@NullMarked
package io.roster.node.names.claim;

import org.jspecify.annotations.NullMarked;
