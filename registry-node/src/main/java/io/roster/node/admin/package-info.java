/** The admin part of a node: HTTP API, status page, health checks and metrics. */
@NullMarked
package io.roster.node.admin;

import org.jspecify.annotations.NullMarked;
