/**
 * What keeps workers from starting or changing: a freeze, an import, and the limits of ids and
 * memory.
 */
@NullMarked
package io.roster.node.fleet.internal.host.limit;

import org.jspecify.annotations.NullMarked;
