package io.roster.core.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.roster.core.identity.Pid;
import io.roster.core.naming.Registration;
import io.roster.core.signal.ExitReason;
import io.roster.junit.Difference;
import io.roster.junit.Mode;
import io.roster.junit.ModeTest;
import io.roster.node.RosterNode;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** The log is synchronous, and blocked until a test resumes it. */
@Isolated
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BlockedLogTest {
  private final boolean wasDirect = Loggers.IS_DIRECT.get();
  private final Logger backend = (Logger) LoggerFactory.getLogger("io.roster");
  private final org.slf4j.Logger log = Loggers.of(BlockedLogTest.class);
  private final CompletableFuture<Boolean> resume = new CompletableFuture<>();
  private final BlockingQueue<ILoggingEvent> lines = new LinkedBlockingQueue<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent line) {
          resume.join();
          line.prepareForDeferredProcessing();
          if (line.getLoggerName().startsWith(Loggers.class.getPackageName())) {
            lines.add(line);
          }
        }
      };

  @BeforeEach
  void block() {
    Loggers.IS_DIRECT.set(false);
    appender.start();
    backend.addAppender(appender);
    backend.setAdditive(false);
  }

  @AfterEach
  void restore() throws InterruptedException {
    resume.complete(true);
    log.warn("end");
    Loggers.IS_DIRECT.set(wasDirect);
    while (!lines.take().getMessage().equals("end")) {
      // No line may reach the next test.
    }
    backend.setAdditive(true);
    backend.detachAppender(appender);
  }

  @ModeTest
  void an_owner_ends_and_the_cluster_heals_while_the_log_is_blocked(Mode mode) throws Exception {
    try (var cluster = mode.start(3)) {
      var c = cluster.node("c");
      var exit = new CompletableFuture<ExitReason>();
      c.system().whenExited(ownerOn(c), exit::complete);

      cluster.split("c");

      var a = cluster.node("a");
      if (mode.hasVoters(Difference.GRANTS_IN_A_SPLIT)) {
        assertThat(exit.join()).isInstanceOf(ExitReason.QuorumLost.class);
        var _ = ownerOn(a);
        cluster.heal();
      } else {
        a.system().whenExited(ownerOn(a), exit::complete);
        cluster.heal();
        assertThat(exit.join()).isInstanceOf(ExitReason.NameConflict.class);
      }
      assertThat(c.quorum().await(Duration.ofMinutes(1))).isTrue();
    }
  }

  @Test
  void a_queued_line_keeps_its_context_and_its_place() throws InterruptedException {
    var value = new StringBuilder("before");
    log.warn("first");
    try (var _ = MDC.putCloseable("worker", "cart/1")) {
      log.error("{} {}", value, null, new IllegalStateException("cause"));
    }
    log.atWarn().setCause(new IllegalStateException("fluent")).log("{}", "last {}");
    value.append(" and after");

    resume.complete(true);

    assertThat(lines.take().getFormattedMessage()).isEqualTo("first");
    var line = lines.take();
    assertThat(line.getFormattedMessage()).isEqualTo("before null");
    assertThat(line.getLevel()).isEqualTo(Level.ERROR);
    assertThat(line.getLoggerName()).isEqualTo(BlockedLogTest.class.getName());
    assertThat(line.getThreadName()).isEqualTo(Thread.currentThread().getName());
    assertThat(line.getMDCPropertyMap()).containsEntry("worker", "cart/1");
    assertThat(line.getThrowableProxy().getMessage()).isEqualTo("cause");
    var last = lines.take();
    assertThat(last.getFormattedMessage()).isEqualTo("last {}");
    assertThat(last.getThrowableProxy().getMessage()).isEqualTo("fluent");
    assertThat(last.getMDCPropertyMap()).isEmpty();
  }

  @Test
  void lines_over_the_limit_are_dropped_and_counted() throws InterruptedException {
    long before = Loggers.droppedLines();
    String large = "x".repeat(Loggers.BYTES_MAX / 3);

    log.warn("kept {}", large);
    log.warn("dropped {}", large);
    log.warn("dropped", new IllegalStateException("outer", new IllegalStateException(large)));

    assertThat(Loggers.droppedLines()).isEqualTo(before + 2);
    resume.complete(true);
    assertThat(lines.take().getMessage()).isEqualTo("kept {}");
    assertThat(lines.take().getFormattedMessage()).startsWith("dropped 2 lines");
  }

  private static Pid ownerOn(RosterNode node) {
    Pid pid = node.system().spawn(self -> self.receive(String.class));
    assertThat(node.names().register("n", pid)).isInstanceOf(Registration.Registered.class);
    return pid;
  }
}
