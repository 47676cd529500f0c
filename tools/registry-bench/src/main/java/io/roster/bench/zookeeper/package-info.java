/** ZooKeeper with Curator, as a peer for global names. */
@NullMarked
package io.roster.bench.zookeeper;

import org.jspecify.annotations.NullMarked;
