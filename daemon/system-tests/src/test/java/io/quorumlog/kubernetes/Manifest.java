package io.quorumlog.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** {@code docs/kubernetes/quorumlog.yaml}, in the classes made from Kubernetes' own API. */
public final class Manifest {
    public static final Path FILE =
            Path.of(System.getProperty("quorumlog.root", "../..")).resolve("docs/kubernetes/quorumlog.yaml");

    private static final Map<String, Class<? extends HasMetadata>> KINDS = Map.of(
            "v1/Service", Service.class,
            "apps/v1/StatefulSet", StatefulSet.class,
            "policy/v1/PodDisruptionBudget", PodDisruptionBudget.class);

    private static final YAMLMapper YAML = YAMLMapper.builder()
            .annotationIntrospector(new KnownFieldsOnly())
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .build();

    private final List<HasMetadata> objects;

    private Manifest(final List<HasMetadata> objects) {
        this.objects = objects;
    }

    /** Reads the example. */
    public static Manifest read() {
        try {
            return parse(Files.readString(FILE));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads a text, no field of which may be unknown to Kubernetes. */
    static Manifest parse(final String text) {
        final List<HasMetadata> objects = new ArrayList<>();
        try (MappingIterator<JsonNode> documents =
                YAML.readerFor(JsonNode.class).readValues(text)) {
            for (final JsonNode document : documents.readAll()) {
                final String kind = document.path("apiVersion").asString() + "/"
                        + document.path("kind").asString();
                if (!KINDS.containsKey(kind)) {
                    throw new IllegalArgumentException("unknown kind " + kind);
                }
                objects.add(YAML.treeToValue(document, KINDS.get(kind)));
            }
        }
        return new Manifest(objects);
    }

    /** The only object of a kind. */
    public <T extends HasMetadata> T only(final Class<T> kind) {
        final List<T> found =
                objects.stream().filter(kind::isInstance).map(kind::cast).toList();
        if (found.size() != 1) {
            throw new IllegalArgumentException(found.size() + " of " + kind.getSimpleName());
        }
        return found.get(0);
    }

    public Service service(final String name) {
        return objects.stream()
                .filter(Service.class::isInstance)
                .map(Service.class::cast)
                .filter(each -> each.getMetadata().getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** What runs in each pod. */
    public Container container() {
        final List<Container> containers =
                only(StatefulSet.class).getSpec().getTemplate().getSpec().getContainers();
        if (containers.size() != 1) {
            throw new IllegalArgumentException(containers.size() + " containers");
        }
        return containers.get(0);
    }

    /** The port that the container gives a name. */
    public int port(final String name) {
        return container().getPorts().stream()
                .filter(port -> port.getName().equals(name))
                .findFirst()
                .orElseThrow()
                .getContainerPort();
    }

    /** The classes would keep what they don't know, for versions of Kubernetes to come. */
    private static final class KnownFieldsOnly extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public Boolean hasAnySetter(final MapperConfig<?> config, final Annotated annotated) {
            return false;
        }
    }
}
