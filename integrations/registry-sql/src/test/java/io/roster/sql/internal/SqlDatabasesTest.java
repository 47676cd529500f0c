package io.roster.sql.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.node.config.NodeOptions;
import io.roster.node.internal.Databases;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is checked of a store before it is opened. */
class SqlDatabasesTest {

  @TempDir Path folder;

  @Test
  void a_check_creates_no_file_and_finds_a_missing_folder() throws Exception {
    var _ = Databases.check(sqlite("store.db"));

    assertThat(folder).isEmptyDirectory();
    assertThatThrownBy(() -> Databases.check(sqlite("none/store.db")))
        .hasMessageContaining("does not exist");
  }

  @Test
  void a_missing_driver_is_named_by_its_artifact() throws Exception {
    URL classes = SqlDatabases.class.getProtectionDomain().getCodeSource().getLocation();
    try (var loader = new URLClassLoader(new URL[] {classes}, new WithoutSql())) {
      var provider =
          loader
              .loadClass(SqlDatabases.class.getName())
              .asSubclass(Databases.Provider.class)
              .getConstructor()
              .newInstance();
      var postgres = NodeOptions.loopback("a").withStore("jdbc:postgresql://localhost/shop");

      assertThatThrownBy(() -> provider.check(sqlite("store.db")))
          .hasMessageContaining("org.xerial:sqlite-jdbc");
      assertThatThrownBy(() -> provider.check(postgres))
          .hasMessageContaining("org.postgresql:postgresql");
    }
  }

  private NodeOptions sqlite(String file) {
    return NodeOptions.loopback("a").withStore("jdbc:sqlite:" + folder.resolve(file));
  }

  private static final class WithoutSql extends ClassLoader {
    WithoutSql() {
      super(SqlDatabasesTest.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.matches("(io\\.roster\\.sql|org\\.sqlite|org\\.postgresql)\\..*")) {
        throw new ClassNotFoundException(name);
      }
      return super.loadClass(name, resolve);
    }
  }
}
