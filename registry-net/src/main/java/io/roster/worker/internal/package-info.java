/** The options of a worker type that only nodes and clients read. */
@NullMarked
package io.roster.worker.internal;

import org.jspecify.annotations.NullMarked;
