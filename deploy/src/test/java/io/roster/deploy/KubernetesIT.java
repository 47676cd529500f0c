package io.roster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.KubernetesResource;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.roster.net.tls.Certificates;
import io.roster.node.RosterNode;
import io.roster.node.config.HostPort;
import io.roster.node.config.NodeOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the manifests against the Kubernetes model and against a real node. */
@Timeout(120)
class KubernetesIT {

  private static final Path MANIFEST = Path.of("kubernetes/roster.yaml");
  private static final Map<String, String> POD_FIELDS =
      Map.of("metadata.name", "roster-0", "status.podIP", "192.0.2.7");

  @TempDir static Path root;

  private final List<KubernetesResource> resources = parse(Files.readString(MANIFEST));
  private final StatefulSet set = all(resources, StatefulSet.class).getFirst();
  private final PodSpec pod = set.getSpec().getTemplate().getSpec();
  private final Container container = pod.getContainers().getFirst();

  KubernetesIT() throws IOException {}

  /** Writes the files that the pod's secrets provide, and no others. */
  @BeforeAll
  static void mountSecrets() throws IOException {
    var manifest = new KubernetesIT();
    var files = new NodeEnvironment(root);
    files.writeCertificates("/issued");
    for (var mount : manifest.container.getVolumeMounts()) {
      var folder = Files.createDirectories(files.resolve(mount.getMountPath()));
      var items =
          manifest.pod.getVolumes().stream()
              .filter(volume -> volume.getName().equals(mount.getName()))
              .filter(volume -> volume.getSecret() != null)
              .flatMap(volume -> volume.getSecret().getItems().stream())
              .toList();
      for (var item : items) {
        var issued = files.resolve("/issued/" + item.getKey());
        if (Files.exists(issued)) {
          Files.copy(issued, folder.resolve(item.getPath()));
        } else {
          files.writeSecret(mount.getMountPath() + "/" + item.getPath());
        }
      }
    }
  }

  @Test
  void an_unknown_field_fails_the_parser() throws IOException {
    var misspelled = Files.readString(MANIFEST).replace("failureThreshold", "failureTreshold");

    assertThatThrownBy(() -> parse(misspelled))
        .isInstanceOf(UnrecognizedPropertyException.class)
        .hasMessageContaining("failureTreshold");
  }

  @Test
  void every_selector_selects_the_pods() {
    var labels = set.getSpec().getTemplate().getMetadata().getLabels();
    var budget = all(resources, PodDisruptionBudget.class).getFirst().getSpec();
    var policy = all(resources, NetworkPolicy.class).getFirst().getSpec();

    assertThat(all(resources, Service.class))
        .allSatisfy(service -> assertThat(service.getSpec().getSelector()).isEqualTo(labels));
    assertThat(List.of(set.getSpec().getSelector(), budget.getSelector(), policy.getPodSelector()))
        .allSatisfy(selector -> assertThat(selector.getMatchLabels()).isEqualTo(labels));
    assertThat(budget.getMaxUnavailable().getIntVal()).isEqualTo(1);
  }

  @Test
  void a_node_accepts_the_environment_and_listens_on_the_declared_ports() {
    var options = options(Map.of());

    assertThat(options.name().value()).isEqualTo("roster-0");
    assertThat(options.advertise().getHostAddress()).isEqualTo("192.0.2.7");
    assertThat(options.bind().isAnyLocalAddress()).isTrue();
    assertThat(options.admin().getAddress().isAnyLocalAddress()).isTrue();
    assertThat(options.adminToken()).isNotEmpty();
    assertThat(options.metricsToken()).isNotEmpty();
    assertThat(options.dataDirectory().orElseThrow()).isDirectory();
    assertThat(container.getPorts())
        .map(ContainerPort::getContainerPort)
        .containsOnly(
            options.gossipPort(),
            options.linkPort(),
            options.admin().getPort(),
            options.arbiterPort());
    assertThat(Duration.ofSeconds(pod.getTerminationGracePeriodSeconds()))
        .isGreaterThan(NodeEnvironment.timeToLeave(options));
  }

  @Test
  void the_data_directory_outlasts_its_pod() {
    var claims =
        set.getSpec().getVolumeClaimTemplates().stream()
            .map(it -> it.getMetadata().getName())
            .toList();

    assertThat(container.getVolumeMounts())
        .filteredOn(it -> claims.contains(it.getName()))
        .map(VolumeMount::getMountPath)
        .contains(variables().get("ROSTER_DATA_DIR"));
  }

  @Test
  void the_store_is_postgresql_with_a_password_from_a_mounted_secret() {
    var options = options(Map.of());

    assertThat(options.storeUrl().orElseThrow()).startsWith("jdbc:postgresql://");
    assertThat(options.storeUser()).isNotEmpty();
    assertThat(options.storePassword()).endsWith("/etc/roster/store/password");
  }

  @Test
  void the_seed_is_a_headless_service_that_lists_pods_before_they_are_ready() {
    var options = options(Map.of());
    var name = set.getSpec().getServiceName();

    assertThat(options.seeds()).containsExactly(HostPort.parse(name + ":" + options.gossipPort()));
    assertThat(all(resources, Service.class))
        .filteredOn(service -> service.getMetadata().getName().equals(name))
        .singleElement()
        .extracting(Service::getSpec)
        .satisfies(
            spec -> assertThat(spec.getClusterIP()).isEqualTo("None"),
            spec -> assertThat(spec.getPublishNotReadyAddresses()).isTrue());
  }

  @Test
  void a_node_with_the_mounted_secrets_passes_every_probe() throws Exception {
    int adminPort = options(Map.of()).admin().getPort();
    var options =
        options(
            Map.of(
                "roster.cluster.seeds",
                List.of(),
                "roster.listen.bind",
                "127.0.0.1",
                "roster.listen.advertise",
                "127.0.0.1",
                "roster.admin.port",
                0));
    var local =
        options
            .withPorts(0, 0, 0)
            .withQuorum("roster-0")
            .withStore("jdbc:sqlite:" + root.resolve("roster.db"));

    try (var node = RosterNode.builder(local).start()) {
      assertThat(node.awaitReady(Duration.ofMinutes(1))).isTrue();
      for (var probe :
          List.of(
              container.getStartupProbe(),
              container.getReadinessProbe(),
              container.getLivenessProbe())) {
        assertThat(container.getPorts())
            .filteredOn(port -> port.getName().equals(probe.getHttpGet().getPort().getStrVal()))
            .map(ContainerPort::getContainerPort)
            .containsExactly(adminPort);
        assertThat(status(probe, node)).as(probe.getHttpGet().getPath()).isEqualTo(200);
      }
    }
  }

  @Test
  void cert_manager_writes_the_mounted_secret_in_the_format_of_a_node() throws IOException {
    var mounted =
        pod.getVolumes().stream()
            .filter(volume -> volume.getName().equals("tls"))
            .map(volume -> volume.getSecret().getSecretName())
            .toList();
    var issued = parse(Files.readString(MANIFEST.resolveSibling("cert-manager.yaml")));

    assertThat(all(issued, Certificate.class))
        .map(Certificate::getSpec)
        .filteredOn(spec -> mounted.contains(spec.getSecretName()))
        .singleElement()
        .satisfies(
            spec -> assertThat(spec.getUsages()).contains("server auth", "client auth"),
            spec -> assertThat(spec.getPrivateKey().getEncoding()).isEqualTo("PKCS8"));
  }

  /** The script .ci/kubernetes applies the whole overlay. */
  @Test
  void the_overlay_makes_the_pod_a_registry(@TempDir Path files) throws IOException {
    var yaml = new YAMLMapper();
    var overlay = yaml.readTree(Files.readString(Path.of("registry/kustomization.yaml")));
    var variables = variables();
    for (var change : yaml.readTree(overlay.at("/patches/0/patch").asText()).findValue("env")) {
      if (change.has("$patch")) {
        variables.remove(change.get("name").asText());
      } else {
        variables.put(change.get("name").asText(), change.get("value").asText());
      }
    }

    new NodeEnvironment(files).assertRegistry(variables);
  }

  /** One voter alone is never ready, so an ordered start would block after a full stop. */
  @Test
  void the_pods_are_voters_that_start_in_parallel() {
    new NodeEnvironment(root).assertVoter(options(Map.of()));
    assertThat(set.getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
    assertThat(set.getSpec().getUpdateStrategy().getType()).isEqualTo("OnDelete");
    assertThat(container.getArgs()).contains("--wait-for-quorum");
  }

  @Test
  void neither_an_eviction_nor_a_lost_machine_takes_a_second_voter() throws IOException {
    var yaml = new YAMLMapper();
    var overlay = yaml.readTree(Files.readString(Path.of("registry/kustomization.yaml")));
    var patch = yaml.readTree(overlay.at("/patches/0/patch").asText());
    var apart = patch.findPath("requiredDuringSchedulingIgnoredDuringExecution").path(0);

    assertThat(container.getReadinessProbe().getHttpGet().getPath())
        .isEqualTo("/health/ready?voting=1");
    assertThat(apart.path("topologyKey").asText()).isEqualTo("kubernetes.io/hostname");
    assertThat(apart.at("/labelSelector/matchLabels"))
        .isEqualTo(yaml.valueToTree(set.getSpec().getTemplate().getMetadata().getLabels()));
  }

  private NodeOptions options(Map<String, Object> flags) {
    return new NodeEnvironment(root).read(variables(), flags);
  }

  private Map<String, String> variables() {
    var variables = new HashMap<String, String>();
    for (var variable : container.getEnv()) {
      var source = variable.getValueFrom();
      variables.put(
          variable.getName(),
          source == null
              ? variable.getValue()
              : source.getSecretKeyRef() != null
                  ? "the value of " + source.getSecretKeyRef().getKey()
                  : POD_FIELDS.getOrDefault(source.getFieldRef().getFieldPath(), ""));
    }
    return variables;
  }

  /** Like the kubelet, sends no token and ignores the host name in the certificate. */
  private static int status(Probe probe, RosterNode node) throws IOException {
    var get = probe.getHttpGet();
    assertThat(get.getScheme()).isEqualTo("HTTPS");
    var uri = URI.create("https://127.0.0.1:" + node.adminAddress().getPort() + get.getPath());
    var connection = (HttpsURLConnection) uri.toURL().openConnection();
    var certificates = node.options().security().certificates().orElseThrow();
    connection.setSSLSocketFactory(certificates.context().getSocketFactory());
    connection.setHostnameVerifier((_, session) -> Certificates.isNode(session));
    try {
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }

  private static List<KubernetesResource> parse(String yaml) throws IOException {
    var mapper = YAMLMapper.builder().annotationIntrospector(new NoUnknownFields()).build();
    var parsed = mapper.readerFor(KubernetesResource.class).<KubernetesResource>readValues(yaml);
    var resources = parsed.readAll();
    assertThat(all(resources, GenericKubernetesResource.class)).as("unknown kinds").isEmpty();
    return resources;
  }

  private static <T> List<T> all(List<KubernetesResource> resources, Class<T> kind) {
    return resources.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** The model collects unknown fields with a catch-all setter. Without it, the parser fails. */
  private static final class NoUnknownFields extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1;

    @Override
    public Boolean hasAnySetter(Annotated member) {
      return false;
    }
  }
}
