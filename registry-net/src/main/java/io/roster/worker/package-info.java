/**
 * Application code that nodes and clients share: workers, their types and modules. Start with
 * {@link io.roster.worker.Worker}.
 */
@NullMarked
package io.roster.worker;

import org.jspecify.annotations.NullMarked;
