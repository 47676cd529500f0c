/**
 * Reads the input of the demo: lines of {@code room<TAB>user<TAB>text}, or CSV.
 *
 * <ul>
 *   <li>A header names the three columns in any order and case, or by synonyms such as {@code
 *       channel}, {@code author} and {@code message}. Other columns are ignored.
 *   <li>A row has at most 65,536 characters. An error names the line.
 * </ul>
 */
@NullMarked
package io.roster.demo.input;

import org.jspecify.annotations.NullMarked;
