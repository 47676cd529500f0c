/**
 * Converts users' messages and states to JSON and back, for the HTTP API. Start at {@code
 * JsonMessages}.
 */
@NullMarked
package io.roster.node.common.internal.json;

import org.jspecify.annotations.NullMarked;
