package io.roster.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.identity.ProcessName;
import io.roster.node.NodeModule;
import io.roster.node.RosterNode;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

@RosterCluster(nodes = 2)
class ClusterExtensionTest {

  /** Listed in {@code META-INF/services}. */
  public static final class Discovered implements RosterModule {
    @Override
    public void install(ModuleContext context) {
      context.worker(WorkerType.perId("discovered", Basket.class, _ -> new Basket()));
    }
  }

  static final class Declaring implements NodeModule {
    @Override
    public void install(ModuleContext context) {
      context.worker(WorkerType.of("stock", Basket.class, String.class, (_, _) -> new Basket()));
    }

    @Override
    public void start(RosterNode node) {
      var _ = node.fleet().start(new ProcessName("stock"), "stock", "");
    }
  }

  record WithParameter(String url) implements RosterModule {
    @Override
    public void install(ModuleContext context) {}
  }

  @Test
  void without_modules_and_fields_the_service_loader_finds_them(TestCluster cluster) {
    assertThat(cluster).hasToString("[a, b]");
    assertThat(cluster.node("b").fleet().types()).containsOnly("discovered");
  }

  @Test
  @RosterCluster(nodes = 4, modules = Declaring.class)
  void the_annotation_of_a_method_wins_and_node_modules_start(TestCluster cluster) {
    assertThat(cluster.nodes())
        .hasSize(4)
        .allSatisfy(node -> assertThat(Baskets.owner(node, "stock")).isPresent());
  }

  @Test
  void a_class_that_gives_no_module_is_rejected() {
    assertThatThrownBy(() -> ClusterExtension.modulesOf(String.class))
        .hasMessageContainingAll("expected a RosterModule", "java.lang.String");
    assertThatThrownBy(() -> ClusterExtension.modulesOf(WithParameter.class))
        .hasMessageContainingAll("constructor without parameters", "WithParameter");
  }

  @Nested
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  class WithAStaticField {
    static final RosterModule MODULE = Basket.TYPE;

    private final List<TestCluster> clusters = new ArrayList<>();

    @BeforeEach
    void remember(TestCluster cluster) {
      clusters.add(cluster);
    }

    @RepeatedTest(2)
    void each_test_has_one_new_cluster(TestCluster cluster) {
      assertThat(clusters).doesNotHaveDuplicates().endsWith(cluster);
      assertThat(cluster.node().fleet().types()).containsOnly(MODULE.name());
    }

    @AfterAll
    void clusters_are_closed() {
      assertThat(clusters)
          .hasSize(2)
          .allSatisfy(it -> assertThatThrownBy(it::settle).hasMessageContaining("closed"));
    }
  }
}
