package io.roster.node;

import static io.roster.node.AdminRequests.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.roster.core.server.Next;
import io.roster.node.config.NodeOptions;
import io.roster.worker.JobType;
import io.roster.worker.Worker;
import io.roster.worker.WorkerContext;
import io.roster.worker.WorkerType;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an operator sees of jobs. */
@Timeout(120)
final class JobStatusIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  record Start(String input) {}

  private final CompletableFuture<Start> reply = new CompletableFuture<>();

  private final JobType<String, Start> job =
      JobType.of(
              "work",
              String.class,
              Start.class,
              (_, input) -> {
                if (input.equals("fails")) {
                  throw new IllegalStateException("down");
                }
                return reply.get();
              },
              (_, _) -> new Start(""))
          .withRunningMax(1)
          .withRetries(2, Duration.ofHours(1));

  private record Owner(WorkerContext worker, JobType<String, Start> job)
      implements Worker<Integer, Start> {
    @Override
    public Integer initialState() {
      return 0;
    }

    @Override
    public Next<Integer> handle(Start start, Integer state) {
      if (!start.input().isEmpty()) {
        worker.startJob(job, start.input());
      }
      return Next.proceed(state);
    }
  }

  @Test
  void the_list_and_the_metrics_tell_waiting_jobs_from_running_ones() throws Exception {
    var type = WorkerType.perId("owner", Owner.class, it -> new Owner(it, job));
    try (var node = RosterNode.start(NodeOptions.loopback("a").withStore("memory"), type, job)) {
      try {
        node.worker(type, "ada").cast(new Start("fails"), TIMEOUT).orElseThrow();
        awaitText(node, "/workers?prefix=job.", "\"waiting for a retry\"");

        for (int i = 0; i < 3; i++) {
          node.worker(type, "ada").cast(new Start("blocks"), TIMEOUT).orElseThrow();
        }

        awaitText(node, "/metrics", "roster_jobs\\{.*state=\"waiting\",type=\"job.work\"} 2");
        awaitText(node, "/metrics", "roster_jobs\\{.*state=\"running\",type=\"job.work\"} 1");
        awaitText(node, "/metrics", "roster_job_attempts_total\\{.*result=\"threw\".*} 1");
        awaitText(node, "/workers?prefix=job.", "(?s)\"waiting\".*\"waiting\"");
        assertThat(get(node, "/workers?prefix=job.")).containsOnlyOnce("\"running\"");
        assertThat(get(node, "/metrics"))
            .contains("roster_job_given_up_total", "roster_job_duration_seconds_count");
      } finally {
        reply.complete(new Start(""));
      }
    }
  }

  private static void awaitText(RosterNode node, String path, String pattern) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(get(node, path)).containsPattern(Pattern.compile(pattern)));
  }
}
