/** What commands share: finding and calling an admin port, lists, and stop signals. */
@NullMarked
package io.roster.node.cli.internal.console;

import org.jspecify.annotations.NullMarked;
