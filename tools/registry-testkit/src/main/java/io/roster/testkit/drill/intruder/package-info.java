/** The intruder drill: attacks every port of a real node while a client uses the cluster. */
@NullMarked
package io.roster.testkit.drill.intruder;

import org.jspecify.annotations.NullMarked;
