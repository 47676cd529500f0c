/** Lists, inspects and exports stored workers. */
@NullMarked
package io.roster.node.fleet.internal.query;

import org.jspecify.annotations.NullMarked;
