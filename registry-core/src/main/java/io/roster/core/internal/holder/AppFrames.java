package io.roster.core.internal.holder;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells the frames of an application from those of the JDK, of Roster and of common libraries. */
public final class AppFrames {
  private static final Pattern NOT_THE_APPLICATION =
      Pattern.compile(
          "(javax?|jakarta|jdk|sun|kotlin|picocli|ch\\.qos|com\\.(sun|google|hazelcast|zaxxer)"
              + "|io\\.(netty|microraft|micrometer)"
              + "|org\\.(slf4j|springframework|postgresql|sqlite|hibernate|eclipse\\.jetty)"
              + "|org\\.apache\\.(catalina|coyote|tomcat|logging)"
              + "|io\\.roster\\.(core|net|node|worker|sql|spring|junit))\\..*"
              // Generated classes have other names in each JVM.
              + "|.*\\$\\$.*");

  private AppFrames() {}

  /** Takes the name of a class, or a frame that begins with one. */
  public static boolean isApplication(String className) {
    return !NOT_THE_APPLICATION.matcher(className).matches();
  }

  /** The innermost frame of the application. */
  static Optional<String> first(Stream<StackTraceElement> stack) {
    return stack.filter(it -> isApplication(it.getClassName())).findFirst().map(AppFrames::text);
  }

  /** The application's frame that has called Roster on this thread, or an empty text. */
  static String caller() {
    return first(Stream.of(new Throwable().getStackTrace())).orElse("");
  }

  /** Omits the class loader and the module. */
  static String text(StackTraceElement frame) {
    return new StackTraceElement(
            frame.getClassName(), frame.getMethodName(), frame.getFileName(), frame.getLineNumber())
        .toString();
  }
}
