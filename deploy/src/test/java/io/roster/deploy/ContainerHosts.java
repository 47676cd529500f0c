package io.roster.deploy;

import com.github.dockerjava.api.model.ContainerNetwork;
import com.github.dockerjava.api.model.Network.Ipam;
import io.roster.net.client.RosterClient;
import io.roster.net.codec.MessageTypes;
import io.roster.net.tls.CertificateAuthority;
import io.roster.net.tls.CertificateAuthority.Role;
import io.roster.testkit.drill.DrillHosts;
import io.roster.testkit.drill.Split;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Network;
import org.testcontainers.utility.MountableFile;

/**
 * Containers on one Docker network. A split disconnects all sides but the first, so those sides
 * must have one node each.
 */
final class ContainerHosts implements DrillHosts {

  private static final String CLUSTER = "containers";
  private static final String SUBNET = "10.78.0.";
  private static final int SECRET_BYTES = 32;
  private static final String CERTIFICATES = "/etc/roster/certs";

  private final String image = NodeImage.build();
  private final Network network =
      Network.builder()
          .createNetworkCmdModifier(
              command ->
                  command.withIpam(
                      new Ipam().withConfig(new Ipam.Config().withSubnet(SUBNET + "0/24"))))
          .build();
  private final String secret =
      HexFormat.of().formatHex(new SecureRandom().generateSeed(SECRET_BYTES));
  private final List<ContainerNode> nodes = new ArrayList<>();
  private final List<Integer> away = new ArrayList<>();
  private final int size;
  private final Path module;
  private final Path folder;

  /**
   * Each of the {@code size} nodes is a seed and loads {@code module}. Certificates go to {@code
   * folder}.
   */
  ContainerHosts(int size, Path module, Path folder) {
    this.size = size;
    this.module = module;
    this.folder = folder;
  }

  @Override
  public ContainerNode start(int number, Consumer<String> lines) {
    var node = new ContainerNode(image, "n" + number, module, lines);
    node.container()
        .withNetwork(network)
        .withCreateContainerCmdModifier(command -> command.withIpv4Address(address(number)))
        .withEnv("ROSTER_CLUSTER_NAME", CLUSTER)
        .withEnv("ROSTER_CLUSTER_SEEDS", seeds())
        .withEnv("ROSTER_CLUSTER_SECRET", secret)
        .withEnv("ROSTER_CLUSTER_CERTS", CERTIFICATES)
        .withCopyFileToContainer(
            MountableFile.forHostPath(certificates("n" + number, Role.NODE), 0755), CERTIFICATES);
    nodes.add(node);
    node.start();
    return node;
  }

  @Override
  public void split(Split split) {
    for (var side : split.sides().subList(1, split.sides().size())) {
      if (side.size() != 1) {
        throw new IllegalArgumentException(
            "expected sides of one node after the first, got: " + side);
      }
      disconnect(side.getFirst());
    }
  }

  @Override
  public void heal() {
    away.forEach(this::connect);
    away.clear();
  }

  @Override
  public void close() {
    nodes.forEach(ContainerNode::close);
    network.close();
  }

  RosterClient client(MessageTypes types, int... numbers) {
    var builder = RosterClient.builder(CLUSTER, certificates("client", Role.CLIENT)).types(types);
    for (int number : numbers) {
      var container = node(number).container();
      builder.address(container.getHost(), container.getMappedPort(ContainerNode.LINK_PORT));
    }
    return builder.open();
  }

  private Path certificates(String name, Role role) {
    try {
      var target = folder.resolve(name);
      CertificateAuthority.in(folder.resolve("authority")).issue(name, role, target);
      return target;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ContainerNode node(int number) {
    return nodes.get(number - 1);
  }

  private void disconnect(int number) {
    DockerClientFactory.lazyClient()
        .disconnectFromNetworkCmd()
        .withNetworkId(network.getId())
        .withContainerId(node(number).container().getContainerId())
        .withForce(true)
        .exec();
    away.add(number);
  }

  /** Keeps the address, because the other nodes know it. */
  private void connect(int number) {
    DockerClientFactory.lazyClient()
        .connectToNetworkCmd()
        .withNetworkId(network.getId())
        .withContainerId(node(number).container().getContainerId())
        .withContainerNetwork(
            new ContainerNetwork()
                .withIpamConfig(new ContainerNetwork.Ipam().withIpv4Address(address(number))))
        .exec();
  }

  private String seeds() {
    return IntStream.rangeClosed(1, size)
        .mapToObj(number -> address(number) + ":7001")
        .collect(Collectors.joining(","));
  }

  private static String address(int number) {
    return SUBNET + (10 + number);
  }
}
