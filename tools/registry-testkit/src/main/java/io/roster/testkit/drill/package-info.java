/** Hosts, network cuts and polling, shared by the drills that inject faults into real nodes. */
@NullMarked
package io.roster.testkit.drill;

import org.jspecify.annotations.NullMarked;
