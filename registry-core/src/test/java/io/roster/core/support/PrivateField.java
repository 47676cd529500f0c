package io.roster.core.support;

import static java.util.Objects.requireNonNull;

import org.assertj.core.util.introspection.FieldSupport;

/** Reads what an object does not show, so that main code needs no accessor for a check of leaks. */
public final class PrivateField {

  private PrivateField() {}

  /** The path has field names, separated by dots. Throws if there is no such field. */
  public static <T> T read(Object owner, String path, Class<T> type) {
    return requireNonNull(FieldSupport.extraction().fieldValue(path, type, owner), path);
  }
}
