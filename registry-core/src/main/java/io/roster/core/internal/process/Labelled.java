package io.roster.core.internal.process;

/** A wrapper of user code. Reports and process listings show its label, not its class name. */
public interface Labelled {

  String label();

  static String of(Object code) {
    return code instanceof Labelled labelled ? labelled.label() : code.getClass().getSimpleName();
  }
}
