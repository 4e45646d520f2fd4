package io.quorumlog.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSetUpdateStrategy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JacksonException;

/** Kubernetes knows each field of the example, and its objects fit one another, the image and the node's settings. */
class ManifestTest {
    private final Manifest manifest = Manifest.read();
    private final StatefulSetSpec members = manifest.only(StatefulSet.class).getSpec();
    private final Container container = manifest.container();

    /** Else the tests below would pass whatever the file says. */
    @ParameterizedTest
    @CsvSource({
        "publishNotReadyAddresses, publishNotReadyAdresses",
        "maxUnavailable, maxUnavailible",
        "podManagementPolicy, podManagmentPolicy",
        "failureThreshold, failureTreshold",
        "mountPath, path",
        "replicas: 3, replicas: three",
    })
    void aFieldThatKubernetesDoesNotKnowIsRefused(final String right, final String wrong) throws IOException {
        final String text = Files.readString(Manifest.FILE);
        final String misspelt = text.replace(right, wrong);

        assertNotEquals(text, misspelt);
        assertThrows(JacksonException.class, () -> Manifest.parse(misspelt));
    }

    @Test
    void membersFindEachOtherBeforeAnyIsReady() {
        final Service service = manifest.service("quorumlog");

        assertEquals("None", service.getSpec().getClusterIP());
        assertTrue(service.getSpec().getPublishNotReadyAddresses());
        assertEquals(service.getMetadata().getName(), members.getServiceName());
        assertEquals("Parallel", members.getPodManagementPolicy());
    }

    @Test
    void allSelectorsMeanTheMembers() {
        final Map<String, String> labels = members.getTemplate().getMetadata().getLabels();

        assertEquals(labels, members.getSelector().getMatchLabels());
        assertEquals(labels, manifest.service("quorumlog").getSpec().getSelector());
        assertEquals(
                labels,
                manifest.only(PodDisruptionBudget.class).getSpec().getSelector().getMatchLabels());
        assertEquals(
                List.of(labels),
                members
                        .getTemplate()
                        .getSpec()
                        .getAffinity()
                        .getPodAntiAffinity()
                        .getRequiredDuringSchedulingIgnoredDuringExecution()
                        .stream()
                        .map(term -> term.getLabelSelector().getMatchLabels())
                        .toList());
    }

    @Test
    void oneMemberAtATimeMayBeTakenAway() {
        assertEquals(
                1,
                manifest.only(PodDisruptionBudget.class)
                        .getSpec()
                        .getMaxUnavailable()
                        .getIntVal());
    }

    /** The other strategy deletes pods without asking the budget, even while another member is down. */
    @Test
    void aChangedManifestStopsNoMemberByItself() {
        assertEquals(new StatefulSetUpdateStrategy(null, "OnDelete"), members.getUpdateStrategy());
    }

    @Test
    void bothPortsRequireTls() {
        for (final Pod pod : Pod.all(manifest, "logs")) {
            assertEquals("only", pod.environment().get("QUORUMLOG_TLS_CLIENTS"));
            assertEquals("only", pod.environment().get("QUORUMLOG_TLS_PEERS"));
            assertNull(pod.environment().get("QUORUMLOG_ANONYMOUS"));
        }
    }

    @Test
    void eachMemberHasADiskOfItsOwnWhereTheNodeWrites() {
        final String data =
                members.getVolumeClaimTemplates().get(0).getMetadata().getName();

        assertEquals(
                Map.of(Image.read().environment().get("QUORUMLOG_DATA_DIR"), data, "/tls", "tls"),
                container.getVolumeMounts().stream()
                        .collect(Collectors.toMap(VolumeMount::getMountPath, VolumeMount::getName)));
    }

    @Test
    void aMemberHasTheMemoryThatItNeeds() {
        final Quantity limit = container.getResources().getLimits().get("memory");

        assertTrue(Quantity.getAmountInBytes(limit).longValueExact() >= 256 << 20, limit::toString);
    }

    @Test
    void theServiceHasThePortsOfTheContainer() {
        final Map<String, Integer> ofContainer = container.getPorts().stream()
                .collect(Collectors.toMap(ContainerPort::getName, ContainerPort::getContainerPort));

        assertEquals(
                ofContainer,
                manifest.service("quorumlog").getSpec().getPorts().stream()
                        .collect(Collectors.toMap(ServicePort::getName, ServicePort::getPort)));
        assertEquals(
                Image.read().environment().get("QUORUMLOG_HTTP"),
                ofContainer.get("http").toString());
    }

    /** Which they do within two seconds. */
    @Test
    void probesAskTheNodeAndGiveItTheTimeToAnswer() {
        final Map<String, Probe> probes =
                Map.of("/health/ready", container.getReadinessProbe(), "/health/live", container.getLivenessProbe());

        probes.forEach((path, probe) -> {
            final HTTPGetAction request = probe.getHttpGet();
            assertEquals(path, request.getPath());
            assertEquals("http", request.getPort().getStrVal());
            assertTrue(probe.getTimeoutSeconds() > 2, path);
        });
    }

    @Test
    void eachPodIsAMemberWhoseNameTheListHas() {
        final List<Pod> pods = Pod.all(manifest, "logs");

        final String cluster = pods.stream()
                .map(pod -> pod.environment().get("QUORUMLOG_NODE_ID") + "=" + pod.name() + "."
                        + members.getServiceName() + ".logs.svc:" + manifest.port("peer") + ":"
                        + manifest.port("client"))
                .collect(Collectors.joining(","));
        assertEquals(3, pods.size());
        for (final Pod pod : pods) {
            assertEquals(cluster, pod.environment().get("QUORUMLOG_CLUSTER"));
        }
    }

    @Test
    void applicationsHaveOneAddressForTheReadyMembers() {
        final var service = manifest.service("quorumlog-streams").getSpec();
        assertNull(service.getClusterIP());
        assertNull(service.getPublishNotReadyAddresses());
        assertEquals(members.getTemplate().getMetadata().getLabels(), service.getSelector());
        assertEquals(
                6500, manifest.port(service.getPorts().get(0).getTargetPort().getStrVal()));
    }
}
