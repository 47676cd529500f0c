package io.roster.core.internal.holder;

import java.util.List;

/**
 * A zombie: code that still runs, although it has lost its process, term or lock.
 *
 * @param code the label and pid of a process, or else empty
 * @param names its first few names with their tokens, for people
 * @param reason why it has lost its right
 * @param millis the time since then
 */
public record StaleCode(
    HolderKind kind,
    String code,
    String names,
    String reason,
    long millis,
    List<StackTraceElement> stack) {
  private static final int TEXT_MAX = 300;

  /** One line, with the place in the application's code if the stack has one. */
  public String describe() {
    return "%s %s (%s)%s"
        .formatted(
            kind.subject(shortened(code), names),
            kind.offence(millis),
            shortened(reason),
            AppFrames.first(stack.stream()).map(it -> ", at " + it).orElse(""));
  }

  /** The stack as lines, without class loaders and modules. */
  public List<String> frames() {
    return stack.stream().map(AppFrames::text).toList();
  }

  private static String shortened(String text) {
    return text.length() > TEXT_MAX ? text.substring(0, TEXT_MAX) + "…" : text;
  }
}
