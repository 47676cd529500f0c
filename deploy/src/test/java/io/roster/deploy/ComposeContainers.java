package io.roster.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.model.Bind;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.startupcheck.OneShotStartupCheckStrategy;
import org.testcontainers.containers.wait.strategy.Wait;

/**
 * The services of a Compose file as containers, with their commands, variables and volumes. Unlike
 * Testcontainers' own support, it needs no Compose and no image from a registry.
 */
final class ComposeContainers implements AutoCloseable {

  private static final Duration START_WITHIN = Duration.ofMinutes(4);

  private final String image = NodeImage.build();
  private final Network network = Network.newNetwork();
  private final String project = "roster-it-" + UUID.randomUUID() + "-";
  private final List<GenericContainer<?>> containers = new ArrayList<>();
  private final Set<String> volumes = new TreeSet<>();
  private final ComposeFile file;

  ComposeContainers(ComposeFile file) {
    this.file = file;
  }

  /** Runs the service's entry point to its end. */
  GenericContainer<?> run(String name) throws IOException {
    var entrypoint = words(file.service(name).get("entrypoint"));
    var container = container(name);
    container
        .withCreateContainerCmdModifier(command -> command.withEntrypoint(entrypoint))
        .withStartupCheckStrategy(new OneShotStartupCheckStrategy().withTimeout(START_WITHIN))
        .start();
    return container;
  }

  /** Not yet started. Its ports are published on free ones. */
  GenericContainer<?> node(String name) throws IOException {
    var service = file.service(name);
    var container = container(name);
    for (var port : words(service.get("ports"))) {
      container.addExposedPort(Integer.parseInt(port.substring(port.lastIndexOf(':') + 1)));
    }
    return container
        // Both additions are for a busy machine.
        .withCommand(String.join(" ", words(service.get("command"))) + " --ready-within 0")
        .withEnv("JDK_JAVA_OPTIONS", "-Xmx256m -XX:TieredStopAtLevel=1")
        .waitingFor(Wait.forLogMessage("node .* is ready.*", 1).withStartupTimeout(START_WITHIN));
  }

  private GenericContainer<?> container(String name) throws IOException {
    GenericContainer<?> container = new GenericContainer<>(image);
    for (var mount : words(file.service(name).get("volumes"))) {
      var bind = Bind.parse(project + mount);
      volumes.add(bind.getPath());
      container.getBinds().add(bind);
    }
    containers.add(container);
    return container.withEnv(file.variables(name)).withNetwork(network).withNetworkAliases(name);
  }

  private static String[] words(JsonNode list) {
    return list.valueStream().map(word -> word.asText().replace("$$", "$")).toArray(String[]::new);
  }

  @Override
  public void close() {
    containers.forEach(GenericContainer::stop);
    network.close();
    volumes.forEach(volume -> DockerClientFactory.lazyClient().removeVolumeCmd(volume).exec());
  }
}
