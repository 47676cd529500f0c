package io.roster.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.demo.input.ChatInput;
import io.roster.demo.load.Account;
import io.roster.demo.load.Account.Count;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DemoResultTest {

  private static final ChatInput CHAT = ChatInput.sample();
  private static final Account ALL = account(CHAT.posts());
  private static final DemoResult.Run RUN =
      new DemoResult.Run(4, 3, false, 1, Optional.empty(), true, false);

  @Test
  void a_skipped_split_is_not_claimed() {
    var result = new DemoResult(CHAT, RUN, ALL, account(12_000));

    assertThat(text(result))
        .containsPattern("sent +304 +12,000 +12,304")
        .contains("Every post is stored", "all nodes killed", "the split was skipped");
    assertThat(result.toJson()).contains("\"split\":false", "\"merged\":0", "\"ok\":true");
    assertThat(result.toJson()).contains("\"lockKept\":true", "\"nameResolved\":false");
  }

  @Test
  void every_problem_fails_the_demo() {
    var stuck = new DemoResult.Run(4, 3, true, 1, Optional.of("no recovery"), false, false);
    var crashed = new DemoResult.Run(4, 2, true, 1, Optional.empty(), true, true);

    assertThat(
            List.of(
                new DemoResult(CHAT, stuck, ALL, ALL),
                new DemoResult(CHAT, crashed, ALL, ALL),
                new DemoResult(CHAT, RUN, account(CHAT.posts() - 1), ALL),
                new DemoResult(CHAT, RUN, ALL, new Account(Map.of(), List.of("lost")))))
        .allSatisfy(
            result -> {
              assertThat(result.problems()).hasSize(1);
              assertThat(result.toJson()).contains("\"ok\":false");
              assertThat(text(result)).contains("FAILED").doesNotContain("Every post");
            });
  }

  private static Account account(long sent) {
    return new Account(Map.of(Count.SENT, sent), List.of());
  }

  private static String text(DemoResult result) {
    var text = new StringWriter();
    result.print(new PrintWriter(text));
    return text.toString();
  }
}
