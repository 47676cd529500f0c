package io.roster.core.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.LifeCycle;
import org.apache.logging.log4j.core.impl.Log4jContextFactory;
import org.junit.jupiter.api.Test;

class Log4jShutdownTest {
  @Test
  void an_action_runs_before_log4j_stops_unless_it_is_cancelled() {
    var context = (LifeCycle) LogManager.getContext(false);
    var seen = new ArrayList<String>();
    ClassLoader loader = getClass().getClassLoader();
    Runnable cancel = Log4jShutdown.precedeWith(() -> seen.add(context.getState().name()), loader);
    Log4jShutdown.precedeWith(() -> seen.add("cancelled"), loader).run();

    ((Runnable) ((Log4jContextFactory) LogManager.getFactory()).getShutdownCallbackRegistry())
        .run();
    cancel.run();

    assertThat(seen).containsExactly("STARTED");
    assertThat(context.isStopped()).isTrue();
  }
}
