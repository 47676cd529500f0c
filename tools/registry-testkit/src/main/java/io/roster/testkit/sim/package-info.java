/**
 * The deterministic simulator for all protocols: real machines and hosts run on a simulated clock
 * and network, and the same seed gives the same run.
 *
 * {@snippet :
 * // One scheduler per node start. A message passes the network, then the receiver's scheduler.
 * var network = new SimNetwork<NodeName>(simulation, LinkQuality.lan());
 * var scheduler = new SimScheduler(simulation);
 * var host = new Host<>(machine, scheduler, send ->
 *     network.datagram(self, send.to(), () -> hosts.get(send.to()).send(send.message())));
 * }
 */
@NullMarked
package io.roster.testkit.sim;

import org.jspecify.annotations.NullMarked;
