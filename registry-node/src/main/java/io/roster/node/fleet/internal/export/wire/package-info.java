/** The file format of an export. */
@NullMarked
package io.roster.node.fleet.internal.export.wire;

import org.jspecify.annotations.NullMarked;
