package io.roster.junit.deploy;

import io.roster.core.server.CallResult;
import io.roster.worker.RosterModule;
import io.roster.worker.TopicSubscription;
import io.roster.worker.WorkerType;
import io.roster.worker.Workers;
import java.time.Duration;
import java.util.List;

/**
 * One version of an application, compiled from {@code Shop.java.txt}. It has a sample value, and
 * puts it wherever Roster encodes one.
 */
public interface Application extends RosterModule {

  Duration TIMEOUT = Duration.ofSeconds(30);

  /** What a worker does with the sample. */
  enum Order {
    NOTHING,
    /** Sets a timer of nine seconds. */
    SCHEDULE,
    /** Publishes, sends to the receiver, and starts jobs. */
    EMIT
  }

  WorkerType<?, ?, ?> type();

  String sampleText(long n);

  /** Makes the sample with this number a worker's state. Returns the text of the state before. */
  CallResult<String> store(Workers caller, String id, long n);

  /** Returns the version of the worker's code. */
  int order(Workers caller, String id, Order order, String receiver);

  /** Sends the sample. The worker replies with the text of what it has read. */
  CallResult<String> show(Workers caller, String id);

  /** Asks for the worker's sample. */
  CallResult<?> get(Workers caller, String id);

  TopicSubscription listen(Workers subscriber, Journal journal);

  /** Asks the worker types that only this version has for their samples. */
  default List<CallResult<?>> getFromAddedTypes(Workers caller) {
    return List.of();
  }
}
