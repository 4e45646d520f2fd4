package io.quorumlog.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What Kubernetes runs for one member: the manifest's command and environment, else the image's.
 *
 * @param name its host name
 * @param command the program and its arguments
 * @param environment all that the program is given
 */
public record Pod(String name, List<String> command, Map<String, String> environment) {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");

    /** All pods of the example in a namespace, in the order of their numbers. */
    public static List<Pod> all(final Manifest manifest, final String namespace) {
        final StatefulSet set = manifest.only(StatefulSet.class);
        final int first = set.getSpec().getOrdinals().getStart();
        final List<Pod> pods = new ArrayList<>();
        for (int i = first; i < first + set.getSpec().getReplicas(); i++) {
            final String name = set.getMetadata().getName() + "-" + i;
            // The labels are what the controller of stateful sets adds.
            final Map<String, String> fields = Map.of(
                    "metadata.name", name,
                    "metadata.namespace", namespace,
                    "metadata.labels['statefulset.kubernetes.io/pod-name']", name,
                    "metadata.labels['apps.kubernetes.io/pod-index']", Integer.toString(i));
            pods.add(of(name, manifest.container(), fields));
        }
        return pods;
    }

    private static Pod of(final String name, final Container container, final Map<String, String> fields) {
        final Image image = Image.read();
        final Map<String, String> environment = new LinkedHashMap<>(image.environment());
        for (final EnvVar variable : container.getEnv()) {
            environment.put(variable.getName(), value(variable, fields, environment));
        }
        final List<String> command = new ArrayList<>();
        if (container.getCommand().isEmpty()) {
            command.addAll(image.entryPoint());
        }
        command.addAll(container.getCommand());
        command.addAll(container.getArgs());
        return new Pod(name, command, environment);
    }

    private static String value(
            final EnvVar variable, final Map<String, String> fields, final Map<String, String> before) {
        if (variable.getValueFrom() == null) {
            // What was not defined before stays as it is written.
            return REFERENCE
                    .matcher(variable.getValue())
                    .replaceAll((final MatchResult reference) ->
                            before.getOrDefault(reference.group(1), "\\$(" + reference.group(1) + ")"));
        }
        final String path = variable.getValueFrom().getFieldRef().getFieldPath();
        if (!fields.containsKey(path)) {
            throw new IllegalArgumentException(variable.getName() + ": a pod has no field " + path);
        }
        return fields.get(path);
    }
}
