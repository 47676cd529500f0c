package io.roster.node.hazelcast;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.OperationTimeoutException;
import io.roster.node.LogLines;
import org.junit.jupiter.api.Test;

class HazelcastRecordStoreTest {

  @Test
  void a_timeout_of_a_member_that_is_no_longer_used_is_not_logged() {
    var store = new HazelcastRecordStore("records", () -> null);
    var leaving =
        Reflection.newProxy(
            HazelcastInstance.class,
            (_, _, _) -> {
              throw new OperationTimeoutException("no reply");
            });
    store.close();

    try (var log = new LogLines(HazelcastRecordStore.class)) {
      store.addListeners(leaving);

      assertThat(log.all()).isEmpty();
    }
  }
}
