/**
 * The gossip drill: injects faults into nodes that run only gossip and checks their failure
 * detection.
 */
@NullMarked
package io.roster.testkit.drill.gossip;

import org.jspecify.annotations.NullMarked;
