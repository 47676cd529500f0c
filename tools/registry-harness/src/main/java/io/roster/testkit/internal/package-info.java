/** What several packages of the testkit share. It is not API. */
@NullMarked
package io.roster.testkit.internal;

import org.jspecify.annotations.NullMarked;
