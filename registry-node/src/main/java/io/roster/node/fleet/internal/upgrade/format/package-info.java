/**
 * The records and the list of old nodes. Old and new nodes hold copies of the same data, so the
 * rules for changing it must stay as they are.
 */
@NullMarked
package io.roster.node.fleet.internal.upgrade.format;

import org.jspecify.annotations.NullMarked;
