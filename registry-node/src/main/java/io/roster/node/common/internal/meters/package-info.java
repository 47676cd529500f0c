/** Counts and distributions, which the topics record and the admin port reads. */
@NullMarked
package io.roster.node.common.internal.meters;

import org.jspecify.annotations.NullMarked;
