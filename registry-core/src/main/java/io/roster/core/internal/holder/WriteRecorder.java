package io.roster.core.internal.holder;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.ObjectName;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordedStackTrace;
import jdk.jfr.consumer.RecordingStream;

/**
 * Tells a drill from which places the application writes to files and sockets, by the JDK's Flight
 * Recorder. A place is a stack. Confined to one thread.
 *
 * <p>That is the only trace of work that an owner has left to a timer or a pool: such a task is too
 * short for a sample of the stacks, and its thread may serve others too.
 */
final class WriteRecorder {
  private static final int PLACES_MAX = 2_000;
  private static final int FRAMES_MAX = 24;

  /** Further writes of a place in this time are not reported. */
  private static final long GAP_MILLIS = 250;

  private static final class Place {
    final long id;
    long reportedMs;

    Place(long id) {
      this.id = id;
    }
  }

  private final HolderJournal journal;
  private final Map<String, Place> places = new HashMap<>();

  /** Events with the same stack share its object for a while. */
  private final IdentityHashMap<RecordedStackTrace, String> texts = new IdentityHashMap<>();

  WriteRecorder(HolderJournal journal) {
    this.journal = journal;
  }

  /** Does not return while the JVM runs. */
  void run(Path folder) throws JMException {
    configure(folder);
    try (var stream = new RecordingStream()) {
      for (String event : List.of("jdk.FileWrite", "jdk.SocketWrite")) {
        stream.enable(event).withStackTrace().withThreshold(Duration.ZERO).with("throttle", "off");
        stream.onEvent(event, this::onWrite);
      }
      stream.setMaxSize(32 << 20);
      stream.setOrdered(false);
      stream.onFlush(texts::clear);
      stream.onMetadata(unused -> report(System.currentTimeMillis()));
      stream.start();
    }
  }

  /** A JVM that is killed cannot delete its files, and a framework fills the usual 64 frames. */
  private static void configure(Path folder) throws JMException {
    ManagementFactory.getPlatformMBeanServer()
        .invoke(
            new ObjectName("com.sun.management:type=DiagnosticCommand"),
            "jfrConfigure",
            new Object[] {
              new String[] {"repositorypath=\"" + folder.resolve("jfr") + "\"", "stackdepth=256"}
            },
            new String[] {String[].class.getName()});
  }

  private void report(long atMs) {
    journal.add(HolderEvent.of(atMs, HolderEvent.Fact.RECORDS, 0, ""));
  }

  private void onWrite(RecordedEvent event) {
    RecordedStackTrace trace = event.getStackTrace();
    String stack = trace == null ? "" : texts.computeIfAbsent(trace, WriteRecorder::text);
    boolean isNew = !places.containsKey(stack);
    if (stack.isEmpty() || (isNew && places.size() == PLACES_MAX)) {
      return;
    }
    Place place = places.computeIfAbsent(stack, unused -> new Place(journal.nextId()));
    long atMs = event.getStartTime().toEpochMilli();
    if (Math.abs(atMs - place.reportedMs) >= GAP_MILLIS) {
      place.reportedMs = atMs;
      journal.add(HolderEvent.of(atMs, HolderEvent.Fact.WRITES, place.id, isNew ? stack : ""));
    }
  }

  /** The frames of the application, or nothing for a write to the journal. */
  private static String text(RecordedStackTrace trace) {
    List<RecordedFrame> frames = trace.getFrames();
    if (frames.stream().anyMatch(it -> classOf(it).equals(HolderJournal.class.getName()))) {
      return "";
    }
    List<String> own =
        frames.stream()
            .filter(it -> AppFrames.isApplication(classOf(it)))
            .map(it -> classOf(it) + "." + it.getMethod().getName() + ":" + it.getLineNumber())
            .toList();
    // The inner ones are those of a driver or a logger.
    return own.stream()
        .skip(Math.max(0, own.size() - FRAMES_MAX))
        .collect(Collectors.joining("\n"));
  }

  private static String classOf(RecordedFrame frame) {
    return frame.getMethod().getType().getName();
  }
}
