package io.roster.core.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.Pid;
import io.roster.core.process.Limits;
import io.roster.core.process.ProcessBody;
import io.roster.core.process.ProcessSystem;
import io.roster.core.process.Report;
import io.roster.core.process.SystemStats;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A process system for one test. Checks for leaks afterwards. */
public final class LocalNode implements AfterEachCallback {

  /** Generous, for busy machines. Passing tests never wait this long. */
  public static final Duration DEADLINE = Duration.ofSeconds(30);

  private final List<Report> reports = new CopyOnWriteArrayList<>();
  private final WatchedTimers timers = new WatchedTimers();
  private final ProcessSystem system;
  private boolean zombiesAllowed;

  public LocalNode() {
    this(Limits.DEFAULT);
  }

  public LocalNode(Limits limits) {
    system =
        ProcessSystem.builder(new NodeId(new NodeName("a"), 1))
            .reporter(reports::add)
            .limits(limits)
            .timers(timers)
            .build();
  }

  public ProcessSystem system() {
    return system;
  }

  public List<Report> reports() {
    return reports;
  }

  /** For tests whose processes ignore interrupts. */
  public void allowZombies() {
    zombiesAllowed = true;
  }

  /** Runs {@code body} as a process and rethrows its failure. */
  public void inProcess(ProcessBody body) {
    var outcome = new CompletableFuture<Boolean>();
    system.spawn(
        self -> {
          try {
            body.run(self);
            outcome.complete(true);
          } catch (Throwable thrown) {
            outcome.completeExceptionally(thrown);
            throw thrown;
          }
        });
    try {
      outcome.get(DEADLINE.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw new AssertionError("the process failed", e.getCause());
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError("the process did not end: " + e, e);
    }
  }

  /** Starts a process that discards all messages. */
  public Pid forever() {
    return system.spawn(
        self -> {
          while (true) {
            self.receive();
          }
        });
  }

  /** Waits until {@code condition} holds. */
  public static void eventually(String what, BooleanSupplier condition) {
    long end = System.nanoTime() + DEADLINE.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new AssertionError("timed out waiting until: " + what + "; " + carriers());
      }
      LockSupport.parkNanos(50_000);
    }
  }

  /** Describes the JDK's scheduler, because a lack of carriers can cause a timeout. */
  private static String carriers() {
    var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    return "the JDK's carriers: %d of %d, %d at work, %d virtual threads wait for one"
        .formatted(
            scheduler.getPoolSize(),
            scheduler.getParallelism(),
            scheduler.getMountedVirtualThreadCount(),
            scheduler.getQueuedVirtualThreadCount());
  }

  /** Waits until the audit finds no leaks. */
  static void auditOf(ProcessSystem system) {
    long end = System.nanoTime() + DEADLINE.toNanos();
    var found = system.audit();
    // Exiting processes cause temporary findings.
    while (!found.isEmpty() && System.nanoTime() < end) {
      LockSupport.parkNanos(50_000);
      found = system.audit();
    }
    assertThat(found).as("leaks").isEmpty();
  }

  @Override
  public void afterEach(ExtensionContext context) {
    auditOf(system);
    system.close();
    if (!zombiesAllowed) {
      eventually("no zombie is left", () -> system.stats().zombies() == 0);
    }
    // Exits may still be in progress on other threads.
    eventually("no process is left", () -> system.stats().processes() == 0);
    SystemStats left = system.stats();
    assertThat(left.processes()).as("processes left").isZero();
    assertThat(left.names()).as("names left").isZero();
    assertThat(left.aliases()).as("aliases left").isZero();
    assertThat(left.remoteRelations()).as("remote links and monitors left").isZero();
    assertThat(timers.left()).as("timers left").isEmpty();
    timers.close();
  }

  /** Starts a process that traps exits and passes all messages to {@code seen}. */
  public Pid trapping(Probe<Object> seen) {
    var ready = new Probe<Boolean>();
    Pid pid =
        system()
            .spawn(
                self -> {
                  self.trapExits(true);
                  ready.put(true);
                  while (true) {
                    seen.put(self.receive());
                  }
                });
    ready.next();
    return pid;
  }
}
