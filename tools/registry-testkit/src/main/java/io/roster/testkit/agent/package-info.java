/**
 * The agent on each node of a drill, controlled over standard input and output so that network cuts
 * do not affect it.
 */
@NullMarked
package io.roster.testkit.agent;

import org.jspecify.annotations.NullMarked;
