/** The work of a service registry, as clients of Roster and of etcd do it. */
@NullMarked
package io.roster.bench.discovery;

import org.jspecify.annotations.NullMarked;
