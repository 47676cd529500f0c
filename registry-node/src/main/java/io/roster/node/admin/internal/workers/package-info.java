/** The admin routes that inspect, export and import workers. */
@NullMarked
package io.roster.node.admin.internal.workers;

import org.jspecify.annotations.NullMarked;
