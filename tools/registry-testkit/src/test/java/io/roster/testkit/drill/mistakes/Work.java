package io.roster.testkit.drill.mistakes;

import java.time.Duration;
import java.time.Instant;

/** What the applications have in common: their effect, their pace and their threads. */
final class Work {
  /** The time between two pieces of work. */
  static final Duration STEP = Duration.ofMillis(200);

  /** The code of a background thread. */
  @FunctionalInterface
  interface Job {
    void run() throws Exception;
  }

  private Work() {}

  /** Stands for a write to another system. The line in the program's log shows who acted when. */
  static void perform(String what) {
    System.err.println("work " + Instant.now() + " " + what);
  }

  static void report(Exception failure) {
    System.err.println("failure " + Instant.now() + " " + failure);
  }

  static void pause() throws InterruptedException {
    pause(STEP);
  }

  @SuppressWarnings("NoSleep") // an application under a drill runs in real time
  static void pause(Duration time) throws InterruptedException {
    Thread.sleep(time);
  }

  /** Starts a thread, which is interrupted when the JVM exits, so that it releases its locks. */
  static void inBackground(String name, Job job) {
    Thread thread = Thread.ofPlatform().name(name).daemon().start(() -> runToEnd(job));
    Runtime.getRuntime().addShutdownHook(new Thread(thread::interrupt));
  }

  private static void runToEnd(Job job) {
    try {
      job.run();
    } catch (Exception e) {
      report(e);
    }
  }
}
