/** Export and import of all workers, on any store. */
@NullMarked
package io.roster.node.fleet.internal.export;

import org.jspecify.annotations.NullMarked;
