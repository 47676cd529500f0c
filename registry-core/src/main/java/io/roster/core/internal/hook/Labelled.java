package io.roster.core.internal.hook;

/** A wrapper of user code. Reports and process listings show its label, not its class name. */
public interface Labelled {

  String label();

  static String of(Object code) {
    if (code instanceof Labelled labelled) {
      return labelled.label();
    }
    Class<?> type = code.getClass();
    // The names of these classes are empty or contain an address.
    return type.isHidden() || type.isAnonymousClass()
        ? (type.isHidden() ? "lambda in " : "class in ") + type.getNestHost().getSimpleName()
        : type.getSimpleName();
  }
}
