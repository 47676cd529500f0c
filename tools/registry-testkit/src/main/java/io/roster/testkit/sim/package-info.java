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
 *
 * // A test, for each of SeedRange.seeds(200). check() shrinks a schedule that fails.
 * var schedule = FaultSchedule.random(new SplittableRandom(seed), kinds, period, gap, length);
 * schedule.check(seed, (simulation, faults) -> {
 *   var cluster = new MyCluster(simulation);
 *   simulation.invariant("one owner", cluster::checkOwners);
 *   faults.run(simulation, fault -> {
 *     SimScheduler node = fault.target(cluster.schedulers());
 *     node.pause(); // or node.crash(), network.split(sides), ... depending on fault.kind()
 *     return node::resume;
 *   });
 *   simulation.runUntil("converged", Duration.ofSeconds(30), cluster::isConverged);
 * });
 * }
 */
@NullMarked
package io.roster.testkit.sim;

import org.jspecify.annotations.NullMarked;
