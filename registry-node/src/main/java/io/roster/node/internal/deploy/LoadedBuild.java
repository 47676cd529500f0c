package io.roster.node.internal.deploy;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.io.Closer;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.roster.core.internal.carrier.ContextLoader;
import io.roster.net.codec.MessageTypes;
import io.roster.net.codec.internal.layout.WiderState;
import io.roster.net.internal.module.ModuleSetup;
import io.roster.node.config.internal.ModulePath;
import io.roster.node.config.internal.SettingValues;
import io.roster.node.config.internal.StoreUrl;
import io.roster.node.internal.ModuleLoader;
import io.roster.node.internal.SettingsReader;
import io.roster.worker.RosterModule;
import java.io.Closeable;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.ZipFile;

/**
 * The modules of one build of an application, installed but not started. A module whose settings
 * are missing gets none, as in a client.
 */
public final class LoadedBuild implements Closeable {

  private static final String STAND_INS =
      ". Spring does not run here, so a module gets stand-ins for other beans. Use those only in"
          + " workers";

  private final String name;
  private final Closer resources = Closer.create();
  private final List<RosterModule> modules = new ArrayList<>();
  private final Set<String> unchecked = new LinkedHashSet<>();
  private final Set<String> unreadSettings = new LinkedHashSet<>();
  private ClassLoader context = Thread.currentThread().getContextClassLoader();
  private boolean isSpring;
  private boolean hasRelease7;

  /** {@code name} is for errors, as in "the old build". */
  public LoadedBuild(String name) {
    this.name = name;
  }

  public void add(List<RosterModule> more) {
    modules.addAll(more);
  }

  /**
   * Adds the modules of a Spring Boot jar or a {@link ModulePath}.
   *
   * @throws IllegalArgumentException if there are none, or they cannot be loaded
   */
  public void load(Path value) {
    try {
      checkArgument(!value.toString().isBlank(), "expected a jar, got: an empty value");
      ModulePath path = ModulePath.of(value);
      Optional<BootJar> boot = Optional.empty();
      for (Path jar : path.namedJars()) {
        checkArgument(Files.exists(jar), "expected a jar, got: no file %s", jar);
        try (ZipFile file = open(jar)) {
          if (BootJar.isOne(file)) {
            checkArgument(
                path.entries().size() == 1, "expected a Spring Boot jar alone, got: %s", value);
            boot = Optional.of(BootJar.unpack(file, temporaryFolder()));
          }
        }
      }
      load(value, path, boot);
    } catch (IOException | RuntimeException | LinkageError e) {
      throw refusal(e);
    }
  }

  private static ZipFile open(Path jar) {
    try {
      return new ZipFile(jar.toFile());
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "expected a readable jar, got: %s (%s)".formatted(jar, e.getMessage()));
    }
  }

  private Path temporaryFolder() throws IOException {
    Path folder = Files.createTempDirectory("roster-check");
    resources.register(
        () -> MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE));
    return folder;
  }

  private void load(Path value, ModulePath path, Optional<BootJar> boot) {
    List<Path> classPath = boot.map(BootJar::classPath).orElseGet(path::classPath);
    URL[] urls = classPath.stream().map(ModuleLoader::url).toArray(URL[]::new);
    var loader = resources.register(new BuildClassLoader(name, urls));
    context = loader;
    hasRelease7 |=
        loader.has(MessageTypes.class.getName()) && !loader.has(WiderState.class.getName());
    var skipped = new ArrayList<String>();
    List<RosterModule> found;
    if (boot.isPresent()) {
      isSpring = true;
      unchecked.add("Spring's conditions and profiles: every bean that is a module counts");
      try (var _ = new ContextLoader(loader).enter()) {
        found = ModuleBeans.in(boot.get().classNames(), loader, skipped::add);
      }
      skipped.forEach(it -> unchecked.add("the beans of a class that cannot be loaded: " + it));
    } else {
      found = ModuleLoader.fromPath(path, loader, it -> skipped.add(it.toString()));
    }
    checkArgument(
        !found.isEmpty(),
        "expected a jar with %s, got: %s%s",
        boot.isPresent()
            ? "a @Bean method or a @Component whose type is a RosterModule, WorkerType or JobType"
            : "a public class that implements RosterModule and has a public constructor without parameters",
        value,
        skipped.isEmpty() ? "" : " (" + skipped.getFirst() + ")");
    modules.addAll(found);
  }

  /** Throws {@link IllegalArgumentException} if a module fails. */
  ModuleSetup install(SettingValues settings) {
    var reader = new SettingsReader(settings);
    try (var _ = new ContextLoader(context).enter()) {
      var setup = ModuleSetup.of(modules, (section, type) -> read(reader, section, type));
      var _ = setup.messageTypes();
      // As with a bean for each profile, or a @Bean method that another one calls.
      var aliases = new HashSet<String>();
      setup.workerTypes().stream()
          .filter(type -> !aliases.add(type.alias()))
          .forEach(type -> unchecked.add(type + ": all but its first registration"));
      return setup;
    } catch (RuntimeException | Error e) {
      throw refusal(e);
    }
  }

  private Optional<Record> read(
      SettingsReader reader, String section, Class<? extends Record> type) {
    try {
      return reader.read(section, type);
    } catch (IllegalArgumentException e) {
      unreadSettings.add(String.valueOf(e.getMessage()));
      unchecked.add("types that a module registers only if it has the settings " + section);
      return Optional.empty();
    }
  }

  private IllegalArgumentException refusal(Throwable cause) {
    var message = new StringBuilder(name + ": ");
    message.append(cause instanceof IllegalArgumentException ? cause.getMessage() : cause);
    if (isSpring) {
      message.append(cause.getCause() == null ? "" : STAND_INS);
    } else {
      message.append(message.indexOf(ModulePath.REMEDY) < 0 ? ModulePath.adviceFor(cause) : "");
    }
    unreadSettings.forEach(it -> message.append(". It has no settings, because of the " + it));
    return new IllegalArgumentException(StoreUrl.hideIn(message.toString()), cause);
  }

  List<String> unchecked() {
    return List.copyOf(unchecked);
  }

  /** Whether the build brings its own Roster, which does not yet keep unknown components. */
  boolean hasRelease7() {
    return hasRelease7;
  }

  @Override
  public void close() throws IOException {
    resources.close();
  }
}
