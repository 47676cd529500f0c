package io.roster.junit;

import io.roster.node.logged.internal.LoggedRegistry;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The nodes with voters that this test class starts decide through the log. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("slow")
@ExtendWith(OnTheLog.Switch.class)
public @interface OnTheLog {

  /** Also gets the calls of nested classes, so it restores the earlier value. */
  final class Switch implements BeforeAllCallback, AfterAllCallback {
    private final Deque<String> before = new ArrayDeque<>();

    @Override
    public void beforeAll(ExtensionContext context) {
      before.push(System.getProperty(LoggedRegistry.SWITCH, "false"));
      System.setProperty(LoggedRegistry.SWITCH, "true");
    }

    @Override
    public void afterAll(ExtensionContext context) {
      System.setProperty(LoggedRegistry.SWITCH, before.pop());
    }
  }
}
