package io.roster.node.fleet.internal.shard;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.roster.core.identity.NodeId;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.activation.ShardEnvelope;
import io.roster.node.fleet.internal.store.ShardId;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class RouterTest {
  /** Its methods do nothing, and return true. */
  private static <T> T willing(Class<T> type) {
    return Reflection.newProxy(type, (_, _, _) -> true);
  }

  @Test
  void it_tells_whether_an_envelope_has_waited_at_any_time_since_a_call() {
    var self = new NodeId(new NodeName("a"), 1);
    var router = new Router(self, new LocalShards(), willing(Router.Host.class));
    var shard = ShardId.declared(new ProcessName("cart"));

    BooleanSupplier before = router.watchHeld();
    router.send(shard, willing(ShardEnvelope.class));
    BooleanSupplier meanwhile = router.watchHeld();
    router.remove(shard);

    assertThat(before.getAsBoolean()).isTrue();
    assertThat(meanwhile.getAsBoolean()).isTrue();
    assertThat(router.watchHeld().getAsBoolean()).isFalse();
  }
}
