/** What the admin port learns from scanning a node's workers and their store. */
@NullMarked
package io.roster.node.internal.metrics;

import org.jspecify.annotations.NullMarked;
