/** When a voter that has started without its records of leases may take part again. */
@NullMarked
package io.roster.node.leases.internal.recovery;

import org.jspecify.annotations.NullMarked;
