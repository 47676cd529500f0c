package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.logging.Logger;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs in a JVM of its own, because Hazelcast keeps its members and its logging in statics. */
@Timeout(360)
class OwnHazelcastIT {

  private static final String CONFIG =
      """
      <hazelcast xmlns="http://www.hazelcast.com/schema/config">
        <instance-name>shop</instance-name>
        <properties>
          <property name="hazelcast.phone.home.enabled">false</property>
          <property name="hazelcast.socket.bind.any">false</property>
          <property name="hazelcast.logging.type">jdk</property>
          <property name="hazelcast.initial.min.cluster.size">0</property>
          <property name="hazelcast.partitioning.strategy.class"></property>
        </properties>
        <network>
          <port auto-increment="false">0</port>
          <join><auto-detection enabled="false"/><multicast enabled="false"/></join>
        </network>
      </hazelcast>
      """;

  @Test
  void an_application_and_its_nodes_do_not_share_hazelcast_members_or_settings(@TempDir Path folder)
      throws Exception {
    Files.writeString(folder.resolve("hazelcast.xml"), CONFIG);
    var environment = Map.of("HZ_CLUSTERNAME", "from-environment", "HZ_LITEMEMBER_ENABLED", "true");

    try (var jvm = NodeJvm.start(folder, environment, Application.class)) {
      assertThat(jvm.exitCode(Duration.ofMinutes(5))).as(jvm.err()).isZero();
      var log = jvm.out() + jvm.err();
      assertThat(log).contains("[from-environment]").doesNotContain("[roster]");
    }
  }

  static final class Application {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private Application() {}

    public static void main(String[] args) {
      try (var forwarded = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
        System.setProperty("hazelcast.local.localAddress", "127.0.0.1");
        System.setProperty(
            "hazelcast.local.publicAddress", "127.0.0.1:" + forwarded.getLocalPort());
        System.setProperty("hazelcast.initial.min.cluster.size", "5");
        System.setProperty("hazelcast.partitioning.strategy.class", "shop.NoSuchStrategy");
        System.setProperty("hazelcast.jmx", "true");
        System.setProperty("hazelcast.metrics.enabled", "true");
        run();
      } catch (Exception | AssertionError e) {
        e.printStackTrace();
        Runtime.getRuntime().halt(1);
      }
      Runtime.getRuntime().halt(0);
    }

    private static void run() throws Exception {
      var properties = hazelcastProperties();
      var a = RosterNode.loopback("a").start();
      var b = RosterNode.loopback("b", a.gossipAddress()).start();
      assertThat(a.awaitReady(TIMEOUT) && b.awaitReady(TIMEOUT)).as("nodes are ready").isTrue();
      assertThat(Hazelcast.getAllHazelcastInstances()).isEmpty();
      assertThat(hazelcastProperties()).isEqualTo(properties);
      assertThat(Logger.getLogger("shop").isWarningEnabled()).as("default logging is on").isTrue();

      var own = Hazelcast.newHazelcastInstance();
      assertThat(Hazelcast.getAllHazelcastInstances()).containsExactly(own);
      assertThat(ManagementFactory.getPlatformMBeanServer().queryNames(null, null))
          .filteredOn(bean -> bean.getDomain().equals("com.hazelcast"))
          .map((ObjectName bean) -> bean.getKeyProperty("instance"))
          .containsOnly("shop");

      var threads = threadsOfTheNodes();
      Hazelcast.shutdownAll();
      assertThat(own.getLifecycleService().isRunning()).isFalse();
      assertThat(threads).isNotEmpty().allMatch(Thread::isAlive);
    }

    private static Map<String, String> hazelcastProperties() {
      return System.getProperties().stringPropertyNames().stream()
          .filter(name -> name.startsWith("hazelcast."))
          .collect(Collectors.toMap(name -> name, System::getProperty));
    }

    private static List<Thread> threadsOfTheNodes() {
      return Thread.getAllStackTraces().keySet().stream()
          .filter(thread -> thread.getName().matches("hz\\.roster-.*partition-operation.*"))
          .toList();
    }
  }
}
