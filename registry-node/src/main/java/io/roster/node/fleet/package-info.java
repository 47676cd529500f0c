/** The API for workers: servers that the cluster keeps running under a global name. */
@NullMarked
package io.roster.node.fleet;

import org.jspecify.annotations.NullMarked;
