/** The commands that check and operate a cluster, and create its credentials. */
@NullMarked
package io.roster.node.cli.internal.operate;

import org.jspecify.annotations.NullMarked;
