/**
 * Like the package {@code program}, for the releases with elections and stored attempts of jobs.
 */
@NullMarked
package io.roster.testkit.compatibility.service;

import org.jspecify.annotations.NullMarked;
