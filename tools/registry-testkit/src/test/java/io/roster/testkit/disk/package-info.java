/** Tests of the log files of voters, on simulated and real disks. */
@NullMarked
package io.roster.testkit.disk;

import org.jspecify.annotations.NullMarked;
