package io.quorumlog.process;

import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.quorumlog.kubernetes.Manifest;
import io.quorumlog.kubernetes.Pod;
import io.quorumlog.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/**
 * The pods of {@code docs/kubernetes/quorumlog.yaml}, as far as this machine can play them: each runs the image's own
 * command with the manifest's environment, as its user, on a read-only file system, with its own name, address and
 * disk. The certificates are made by the commands of the manual.
 */
final class PodCluster extends NetworkCluster {
    private static final String NAMESPACE = "default";
    private static final Path CONTAINER = Path.of("src/test/resources/process/container.sh");
    private static final String FROM_FILE = "--from-file=";
    private static final int DISK_MIB = 256;
    /** Of the image. */
    private static final String PATH =
            "/opt/java/openjdk/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private final Manifest manifest = Manifest.read();
    private final PodSpec spec =
            manifest.only(StatefulSet.class).getSpec().getTemplate().getSpec();
    private final List<Pod> pods = Pod.all(manifest, NAMESPACE);
    private final HttpClient http = HttpClient.newHttpClient();
    private SSLContext withCertificate;

    PodCluster() {
        super(Pod.all(Manifest.read(), NAMESPACE).size(), true);
    }

    @Override
    public void open() throws IOException {
        super.open();
        tellNames();
        Version.copyToday(directory());
        Kubectl.run(directory(), "create secret generic quorumlog-tls", this::storeSecret);
        final Path made = directory().resolve("certificates");
        withCertificate =
                new TlsFiles(made.resolve("client.crt"), made.resolve("client.key"), made.resolve("ca.crt")).context();
        final String group = spec.getSecurityContext().getFsGroup().toString();
        for (int id = 1; id <= size(); id++) {
            final String disk =
                    mountDisk(id, TestDisk.Kind.EXT4, DISK_MIB).path().toString();
            // As kubelet does for fsGroup.
            Commands.check("chgrp", "-R", group, disk);
            Commands.check("chmod", "-R", "g+rwXs", disk);
        }
    }

    private Optional<String> storeSecret(final String call) throws IOException {
        final List<String> words = List.of(call.split(" "));
        if (call.startsWith("create secret generic ")) {
            final Path secret = Files.createDirectory(directory().resolve("secret-" + words.get(3)));
            for (final String word : words) {
                if (word.startsWith(FROM_FILE)) {
                    final Path file = directory().resolve(word.substring(FROM_FILE.length()));
                    Files.write(secret.resolve(file.getFileName()), Files.readAllBytes(file));
                }
            }
            Commands.check("chmod", "-R", "a+rX", secret.toString());
        }
        return Optional.of("");
    }

    /** The files of the secret that the pods mount. */
    Path secret() {
        return directory()
                .resolve("secret-" + spec.getVolumes().get(0).getSecret().getSecretName());
    }

    @Override
    public RespClient client(final int id) {
        return new RespClient(host(id), clientPort(id), withCertificate);
    }

    /** Whether Kubernetes would evict a pod now: the budget must cover it and all others that are not ready. */
    boolean mayEvict(final int id) {
        final long unavailable = IntStream.rangeClosed(1, size())
                .filter(each -> each == id || !isReady(each))
                .count();
        return unavailable
                <= manifest.only(PodDisruptionBudget.class)
                        .getSpec()
                        .getMaxUnavailable()
                        .getIntVal();
    }

    /** The pod is deleted and comes back on another machine, with another address and its own disk; its exit status. */
    int drain(final int id) throws IOException {
        final int status = terminate(id);
        network().move(id);
        tellNames();
        start(id);
        return status;
    }

    /** How long Kubernetes waits for a pod to end before it kills it. */
    Duration gracePeriod() {
        final Long seconds = spec.getTerminationGracePeriodSeconds();
        return Duration.ofSeconds(seconds == null ? 30 : seconds);
    }

    /** Whether the manifest's readiness probe succeeds. */
    boolean isReady(final int id) {
        final Probe probe = manifest.container().getReadinessProbe();
        final HTTPGetAction get = probe.getHttpGet();
        final URI uri = URI.create(
                "http://" + host(id) + ":" + manifest.port(get.getPort().getStrVal()) + get.getPath());
        final HttpRequest request = HttpRequest.newBuilder(uri)
                .timeout(Duration.ofSeconds(probe.getTimeoutSeconds()))
                .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (final IOException noAnswer) {
            return false;
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    ProcessBuilder builder(final int id) {
        final ProcessBuilder builder = super.builder(id);
        final Map<String, String> environment = builder.environment();
        final Path root = directory().resolve("root-" + id);
        final Path program = directory().resolve("program-" + id);
        final PodSecurityContext user = spec.getSecurityContext();
        final List<String> command = new ArrayList<>(List.of(
                "sh",
                CONTAINER.toAbsolutePath().toString(),
                root.toString(),
                environment.get("JAVA_HOME"),
                program.toString(),
                dataDir(id).toString(),
                secret().toString(),
                user.getRunAsUser() + ":" + user.getRunAsGroup(),
                user.getFsGroup().toString()));
        command.addAll(pods.get(id - 1).command());
        environment.clear();
        environment.put("PATH", PATH);
        environment.putAll(pods.get(id - 1).environment());
        try {
            Files.createDirectories(root);
            Files.createDirectories(program);
            for (final String file : List.of("daemon/target/quorumlog-daemon.jar", "scripts/run-java")) {
                final Path original = Version.ROOT.resolve(file);
                Files.copy(original, program.resolve(original.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return builder.command(command);
    }

    @Override
    public Path dataDir(final int id) {
        return disk(id).path();
    }

    @Override
    public int clientPort(final int id) {
        return manifest.port("client");
    }

    @Override
    public int peerPort(final int id) {
        return manifest.port("peer");
    }

    @Override
    String memberHost(final int id) {
        return pods.get(id - 1).name() + "."
                + manifest.only(StatefulSet.class).getSpec().getServiceName() + "." + NAMESPACE + ".svc";
    }
}
