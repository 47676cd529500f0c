/** Pure logic: which workers run where, and the state machine of one worker. */
@NullMarked
package io.roster.node.fleet.internal.protocol;

import org.jspecify.annotations.NullMarked;
