package io.roster.net.codec;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * The name of a sealed interface's variant on the wire. Default: the record's simple name. Use it
 * to rename a record while nodes of both versions run.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface WireName {

  /** Unique among the variants of one sealed interface. */
  String value();
}
