/** Helpers that all topics share. They depend on no topic. */
@NullMarked
package io.roster.node.common.internal;

import org.jspecify.annotations.NullMarked;
