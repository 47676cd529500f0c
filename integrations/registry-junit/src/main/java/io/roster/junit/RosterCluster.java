package io.roster.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives each test a new {@link TestCluster}, as a parameter of the test method or of its
 * {@code @BeforeEach} and {@code @AfterEach} methods. An annotation on the method replaces the one
 * on the class.
 *
 * {@snippet :
 * @RosterCluster(nodes = 3, modules = ShopModule.class)
 * class CartTest {
 *   @Test
 *   void survives_a_crash(TestCluster cluster) {
 *     cluster.kill("b");
 *   }
 * }
 * }
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(ClusterExtension.class)
public @interface RosterCluster {

  /** The {@link #store} that behaves like a database, but needs none. */
  String DATABASE = "database";

  /**
   * The {@link #store} in a temporary SQLite file, which a test can {@linkplain
   * TestCluster#storeUrl query}. It needs {@code registry-sql}.
   */
  String SQLITE = "sqlite";

  /**
   * Where workers are stored: {@link #DATABASE}, {@link #SQLITE}, or a URL as for {@code
   * roster.store}, which needs {@code registry-sql}. Each test starts without workers, and leaves
   * its rows in that database. Default: the system property {@code roster.test.store}, or else the
   * memory of the nodes.
   */
  String store() default "";

  /** The number of nodes. They are named a, b, c and so on. */
  int nodes() default 3;

  /** Whether these nodes are the voters of a quorum, as with {@code NodeOptions.withQuorum}. */
  boolean quorum() default false;

  /**
   * The modules of every node. Each class is a {@code RosterModule} with a constructor without
   * parameters, or has static fields that hold modules, such as a {@code WorkerType}.
   *
   * <p>Default: the modules in static fields of the test class. If it has none, the modules that
   * {@link java.util.ServiceLoader} finds.
   */
  Class<?>[] modules() default {};

  /**
   * What the modules of every node read with {@code ModuleContext.settings}, each as {@code
   * "shop.cart-max=3"}.
   */
  String[] settings() default {};
}
