package io.roster.node.cli.internal.console;

import io.roster.node.cli.CommandFailure;
import java.io.PrintWriter;
import java.util.function.Supplier;

/**
 * Prints a text repeatedly, until the thread is interrupted or the output is closed.
 *
 * @param pause waits between two frames, or until the thread is interrupted
 */
public record Watch(PrintWriter out, Form form, Runnable pause) {

  public enum Form {
    /** A terminal: each frame replaces the previous one. */
    SCREEN,
    /** A file or a pipe. */
    TEXT,
    /** A program: errors are not printed. */
    JSON
  }

  /** Prints {@code first}, then the results of {@code source}. Continues after a failure. */
  public void run(String first, Supplier<String> source) {
    var next = first;
    while (true) {
      out.print(form == Form.SCREEN ? redrawn(next) : next);
      // Flushes, and detects a closed pipe.
      if (out.checkError()) {
        return;
      }
      pause.run();
      if (Thread.currentThread().isInterrupted()) {
        return;
      }
      next = text(source);
    }
  }

  private String text(Supplier<String> source) {
    try {
      return source.get();
    } catch (CommandFailure away) {
      return form == Form.JSON ? "" : away.getMessage() + System.lineSeparator();
    }
  }

  /** Overwrites the screen from the top instead of clearing it, to avoid flicker. */
  static String redrawn(String text) {
    return "\u001b[H" + text.replace("\n", "\u001b[K\n") + "\u001b[J";
  }
}
