package io.roster.net.codec;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The field number of a record component. By default, components are numbered from 1 in declaration
 * order, so they can be appended but not reordered. Annotate all components or none.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Field {

  /**
   * From 1 to 536,870,911. Never reuse the number of a removed component. Give a new component a
   * higher number than all others, because older code takes a number in a gap for a removed one.
   */
  int value();
}
