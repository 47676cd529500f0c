package io.roster.testlog;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Holds back standard error. When a test fails, prints what its class has written so far. */
public final class LogOnFailure implements TestExecutionListener {

  private static final int BYTES_MAX = 256 << 10;

  @Override
  public void executionStarted(TestIdentifier test) {
    if (test.getSource().orElse(null) instanceof ClassSource) {
      held().tail.clear();
    } else if (test.isTest()) {
      held().println("---- " + test.getDisplayName());
    }
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.FAILED) {
      var held = held();
      held.console.print(held.tail.take());
    }
  }

  /** Never restores the stream, because a test's threads may log after its end. */
  private static Held held() {
    if (System.err instanceof Held held) {
      return held;
    }
    var held = new Held(System.err, new LogTail(BYTES_MAX));
    System.setErr(held);
    return held;
  }

  private static final class Held extends PrintStream {

    final PrintStream console;
    final LogTail tail;

    Held(PrintStream console, LogTail tail) {
      super(tail, true, StandardCharsets.UTF_8);
      this.console = console;
      this.tail = tail;
    }
  }
}
