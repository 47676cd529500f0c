/** Output of drills and simulations: JSON lines, tables and HTML pages with charts. */
@NullMarked
package io.roster.testkit.report;

import org.jspecify.annotations.NullMarked;
