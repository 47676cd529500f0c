/** What nodes tell each other about leases, and the values in those messages. */
@NullMarked
package io.roster.node.leases.internal.message;

import org.jspecify.annotations.NullMarked;
