package io.roster.node.cli;

import static com.hazelcast.internal.util.ClockProperties.HAZELCAST_CLOCK_IMPL;
import static com.hazelcast.internal.util.ClockProperties.HAZELCAST_CLOCK_OFFSET;
import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.internal.nio.ClassLoaderUtil;
import com.hazelcast.internal.util.Clock;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClockChoiceTest {

  private final Properties properties = new Properties();

  @Test
  void hazelcast_can_create_the_clock_that_the_command_line_names() throws Exception {
    Main.configureClock(properties);

    Object clock = ClassLoaderUtil.newInstance(null, properties.getProperty(HAZELCAST_CLOCK_IMPL));

    assertThat(clock).isInstanceOf(Clock.ClockImpl.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {HAZELCAST_CLOCK_IMPL, HAZELCAST_CLOCK_OFFSET})
  void the_choice_of_the_user_stays(String key) {
    properties.setProperty(key, "0");

    Main.configureClock(properties);

    assertThat(properties).isEqualTo(Map.of(key, "0"));
  }
}
