/**
 * The logic of workers on shards, without clock, thread or socket. The ring says where a shard
 * should run, its owner says where it runs, and the store says who may write. Safety depends only
 * on the store.
 */
@NullMarked
package io.roster.node.fleet.internal.shard;

import org.jspecify.annotations.NullMarked;
