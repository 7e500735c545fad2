package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.TemplateCommand;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;

import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.dataformat.yaml.YAMLMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Helm accepts the chart, Kubernetes' types have every field that it renders, and Terrane accepts
/// the settings in it.
class ChartTest {
    private static final Path CHART =
            Path.of(System.getProperty("terrane.root"), "packaging/helm/terrane");

    private static final Map<String, Class<? extends HasMetadata>> KINDS =
            Map.of(
                    "ConfigMap", ConfigMap.class,
                    "Secret", Secret.class,
                    "Service", Service.class,
                    "StatefulSet", StatefulSet.class,
                    "Deployment", Deployment.class,
                    "PodDisruptionBudget", PodDisruptionBudget.class);

    /// Kubernetes' types accept unknown fields unless this is off.
    private static final class NoUnknownFields extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public Boolean hasAnySetter(MapperConfig<?> config, Annotated field) {
            return false;
        }
    }

    private static final YAMLMapper YAML =
            YAMLMapper.builder()
                    .annotationIntrospector(new NoUnknownFields())
                    .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .build();

    private static TemplateCommand chart() {
        return new Helm(CHART)
                .template()
                .withKubeVersion("1.34.0")
                .withName("metrics")
                .withNamespace("monitoring");
    }

    private static TemplateCommand complete() {
        return chart().set("settings.kafka\\.bootstrap\\.servers", "kafka:9092")
                .set("settings.storage\\.kind", "s3")
                .set("settings.storage\\.s3\\.bucket", "files")
                .set("settings.wal\\.topics", 12_000_000);
    }

    private static List<HasMetadata> objects(TemplateCommand command) {
        return Stream.of(command.call().split("(?m)^---\n", -1))
                .filter(text -> text.contains("kind:"))
                .<HasMetadata>map(text -> {
                    var kind = YAML.readTree(text).get("kind").asString();
                    return YAML.readValue(text, KINDS.get(kind));
                })
                .toList();
    }

    private static <T> T find(List<HasMetadata> objects, Class<T> type, String name) {
        return objects.stream()
                .filter(type::isInstance)
                .filter(each -> each.getMetadata().getName().equals(name))
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void helmFindsNothingWrong() {
        var result = new Helm(CHART).lint().strict().call();

        assertThat(result.isFailed()).as("%s", result.getMessages()).isFalse();
    }

    @Test
    void kubernetesKnowsEveryField() {
        var objects = objects(complete());

        assertThat(objects).hasSize(11);
        assertThat(objects)
                .allSatisfy(each ->
                        assertThat(each.getMetadata().getNamespace()).isEqualTo("monitoring"));
    }

    @Test
    void terraneAcceptsTheSettingsOfEachPod(@TempDir Path folder) throws IOException {
        var objects = objects(complete());
        var file = folder.resolve("terrane.conf");
        var settings = find(objects, ConfigMap.class, "metrics-settings");
        Files.writeString(file, settings.getData().get("terrane.conf"));

        var metasrv = find(objects, StatefulSet.class, "metrics-metasrv").getSpec().getTemplate();
        var read = Settings.load(List.of(file), environment(metasrv), List.of());
        assertThat(read.members()).hasSize(3);
        assertThat(read.members().getLast().http().toString())
                .isEqualTo("metrics-metasrv-2.metrics-metasrv.monitoring.svc:3002");
        assertThat(read.number(SettingKey.METASRV_ID)).isEqualTo(1);
        assertThat(read.text(SettingKey.ADMIN_PASSWORD))
                .as("without it a metasrv on the network does not start")
                .isEqualTo("metrics-admin password");
        assertThat(read.number(SettingKey.WAL_TOPICS)).isEqualTo(12_000_000);

        var datanode = find(objects, StatefulSet.class, "metrics-datanode").getSpec().getTemplate();
        read = Settings.load(List.of(file), environment(datanode), List.of());
        assertThat(read.address(SettingKey.DATANODE_RPC_ADVERTISED).toString())
                .isEqualTo("pod-1.metrics-datanode.monitoring.svc:4101");

        var frontend = find(objects, Deployment.class, "metrics-frontend").getSpec().getTemplate();
        read = Settings.load(List.of(file), environment(frontend), List.of());
        assertThat(read.address(SettingKey.FRONTEND_HTTP_ADVERTISED).toString())
                .isEqualTo("10.0.0.1:4000");
    }

    /// As Kubernetes sets it for the second pod.
    private static Map<String, String> environment(PodTemplateSpec pod) {
        var fields =
                Map.of(
                        "metadata.labels['apps.kubernetes.io/pod-index']", "1",
                        "metadata.name", "pod-1",
                        "status.podIP", "10.0.0.1");
        Container container = pod.getSpec().getContainers().getFirst();
        var environment = new HashMap<String, String>();
        for (var variable : container.getEnv()) {
            var source = variable.getValueFrom();
            var value =
                    source == null
                            ? variable.getValue()
                            : source.getSecretKeyRef() != null
                                    ? source.getSecretKeyRef().getName()
                                            + " "
                                            + source.getSecretKeyRef().getKey()
                                    : fields.getOrDefault(source.getFieldRef().getFieldPath(), "");
            for (var before : Map.copyOf(environment).entrySet()) {
                value = value.replace("$(%s)".formatted(before.getKey()), before.getValue());
            }
            environment.put(variable.getName(), value);
        }
        return environment;
    }

    @Test
    void administratorHasARandomPasswordUnlessNobodyNeedsOne() {
        var first = find(objects(complete()), Secret.class, "metrics-admin").getData();
        var second = find(objects(complete()), Secret.class, "metrics-admin").getData();
        assertThat(Base64.getDecoder().decode(first.get("password"))).hasSize(24);
        assertThat(first).isNotEqualTo(second);
        assertThat(objects(complete().set("settings.security", "none")))
                .noneMatch(Secret.class::isInstance);
    }

    @Test
    void podsMountTheVolumesOfTheReadmeAndThoseOfTheirRole(@TempDir Path folder)
            throws IOException {
        var example =
                Files.readString(CHART.resolve("README.md"))
                        .split("```yaml\n", -1)[1]
                        .split("```", -1)[0];
        var own =
                """
                datanode:
                  extraVolumes: [{name: keytab, secret: {secretName: keytab}}]
                  extraVolumeMounts: [{name: keytab, mountPath: /etc/keytab}]
                """;
        var values = Files.writeString(folder.resolve("values.yaml"), example + own);
        var objects = objects(complete().withValuesFile(values));

        var metasrv =
                find(objects, StatefulSet.class, "metrics-metasrv")
                        .getSpec()
                        .getTemplate()
                        .getSpec();
        assertThat(metasrv.getVolumes())
                .extracting(Volume::getName)
                .containsExactly("settings", "tmp", "kafka-ca", "plugins");
        assertThat(metasrv.getInitContainers())
                .extracting(Container::getName)
                .containsExactly("plugins");
        var datanode =
                find(objects, StatefulSet.class, "metrics-datanode")
                        .getSpec()
                        .getTemplate()
                        .getSpec();
        assertThat(datanode.getVolumes())
                .extracting(Volume::getName)
                .contains("kafka-ca", "plugins", "keytab");
        assertThat(datanode.getContainers().getFirst().getVolumeMounts())
                .extracting(VolumeMount::getMountPath)
                .contains("/var/lib/terrane", "/etc/kafka", "/opt/terrane/plugins", "/etc/keytab");
    }

    @Test
    void mountWithoutAVolumeAndVolumeWithATakenNameAreRefused() {
        var mount =
                complete()
                        .set("extraVolumeMounts[0].name", "ca")
                        .set("extraVolumeMounts[0].mountPath", "/ca");
        assertThatThrownBy(mount::call).hasMessageContaining("no volume called 'ca'");
        assertThatThrownBy(() -> complete().set("frontend.extraVolumes[0].name", "data").call())
                .hasMessageContaining("called 'data' already");
    }

    @Test
    void containerOnAzureTakesThePlaceOfABucket() {
        var command =
                chart().set("settings.kafka\\.bootstrap\\.servers", "kafka:9092")
                        .set("settings.storage\\.kind", "azblob")
                        .set("settings.storage\\.azblob\\.container", "files");

        assertThat(
                        find(objects(command), ConfigMap.class, "metrics-settings")
                                .getData()
                                .get("terrane.conf"))
                .contains("storage.kind = azblob", "storage.azblob.container = files");
    }

    @Test
    void singlePodsDoNotBlockTheMaintenanceOfNodes() {
        var command =
                complete()
                        .set("metasrv.replicas", 1)
                        .set("datanode.replicas", 1)
                        .set("frontend.replicas", 1);

        assertThat(objects(command)).noneMatch(PodDisruptionBudget.class::isInstance);
    }

    @Test
    void wrongValuesAreRefusedWithTheReason() {
        assertThatThrownBy(() -> chart().call()).hasMessageContaining("kafka.bootstrap.servers");
        assertThatThrownBy(() -> complete().set("metasrv.replicas", 2).call())
                .hasMessageContaining("replicas");
        assertThatThrownBy(() -> complete().set("datanodes.replicas", 2).call())
                .hasMessageContaining("datanodes");
    }
}
