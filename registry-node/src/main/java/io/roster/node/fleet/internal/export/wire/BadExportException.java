package io.roster.node.fleet.internal.export.wire;

import java.io.IOException;

/** The bytes are not a complete export. The message is one line for the operator. */
public final class BadExportException extends IOException {

  BadExportException(String message) {
    super(message);
  }
}
