/** The workload of the bank drill: accounts, and the clients that transfer money between them. */
@NullMarked
package io.roster.testkit.bank;

import org.jspecify.annotations.NullMarked;
