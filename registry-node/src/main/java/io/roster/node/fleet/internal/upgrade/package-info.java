/**
 * The rolling upgrade from the versions that kept a record for each worker and a list of desired
 * workers. Start with {@link io.roster.node.fleet.internal.upgrade.Upgrade}.
 */
@NullMarked
package io.roster.node.fleet.internal.upgrade;

import org.jspecify.annotations.NullMarked;
