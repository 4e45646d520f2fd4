package io.quorumlog.client.cli.outbox;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.postgresql.PGProperty;
import org.postgresql.ssl.DefaultJavaSSLFactory;

/** Makes the JDBC driver's TLS at least as strict as libpq's would be, or refuses. These settings depend on each other. */
record DatabaseTls(Map<String, LibpqSetting> settings, LibpqSources sources, Properties driver) {
    /** The keywords that this class handles. Prisma has the last two. */
    static final Set<String> KEYWORDS = Set.of("""
            ssl sslmode requiressl sslrootcert sslcert sslkey sslcertmode sslcrl sslcrldir
            ssl_min_protocol_version ssl_max_protocol_version sslaccept sslidentity""".split("\\s+", -1));

    private static final String REQUIRE = "require";
    private static final String VERIFY_CA = "verify-ca";
    private static final String VERIFY_FULL = "verify-full";

    void apply(final boolean isJdbcUrl) {
        PGProperty.SSL_MODE.set(driver, requestedMode());
        checkDirectNegotiation();
        if (mode().equals("disable")) {
            refuseWeakenedUrl("sslrootcert", "system");
            refuseWeakenedUrl("sslaccept", "strict");
            return;
        }
        final Path defaultRoot = sources.inHome(".postgresql/root.crt");
        if (find("sslrootcert").isEmpty() && !isJdbcUrl && requiresTls() && Files.exists(defaultRoot)) {
            verifyWith(defaultRoot.toString());
        }
        warnOfOwnFactory();
        find("sslrootcert").ifPresent(this::trust);
        chooseClientCertificate();
        refuseUnsupported();
    }

    private Optional<LibpqSetting> find(final String keyword) {
        return Optional.ofNullable(settings.get(keyword)).filter(setting -> !setting.is(""));
    }

    private String mode() {
        return driver.getProperty(PGProperty.SSL_MODE.getName(), "");
    }

    private boolean requiresTls() {
        return List.of(REQUIRE, VERIFY_CA, VERIFY_FULL).contains(mode());
    }

    /** No variable may weaken the URL, in whichever way that asks for TLS. */
    private String requestedMode() {
        final LibpqSetting mode = settings.get("sslmode");
        if (mode != null && mode.isInUrl()) {
            return modeOf(mode);
        }
        final LibpqSetting ssl = settings.get("ssl");
        if (ssl != null && !ssl.value().matches("(?i)false|0")) {
            return modeOfSsl(ssl);
        }
        final LibpqSetting legacy = settings.get("requiressl");
        if (legacy != null && legacy.oneOf("0", "1").equals("1") && (legacy.isInUrl() || mode == null)) {
            return REQUIRE;
        }
        if (mode != null) {
            return modeOf(mode);
        }
        return find("sslrootcert").filter(root -> root.is("system")).isPresent() ? VERIFY_FULL : "prefer";
    }

    /** Such a parameter asks for a verified server, so only the URL itself may turn TLS off. */
    private void refuseWeakenedUrl(final String keyword, final String value) {
        final LibpqSetting setting = settings.get(keyword);
        final LibpqSetting mode = settings.get("sslmode");
        if (setting != null && setting.isInUrl() && setting.is(value) && mode != null && !mode.isInUrl()) {
            throw setting.refusal("needs TLS, which " + mode.origin() + " disables; add sslmode=verify-full");
        }
    }

    /** Heroku recommends node-postgres's value no-verify. */
    private static String modeOf(final LibpqSetting setting) {
        if (setting.is("no-verify")) {
            return REQUIRE;
        }
        return setting.oneOf("disable", "allow", "prefer", REQUIRE, VERIFY_CA, VERIFY_FULL);
    }

    /** This parameter is a Boolean for JDBC, a number for node-postgres, and a mode for asyncpg. */
    private static String modeOfSsl(final LibpqSetting ssl) {
        if (ssl.is("") || Boolean.parseBoolean(ssl.value())) {
            return VERIFY_FULL;
        }
        return ssl.is("1") ? REQUIRE : modeOf(ssl);
    }

    /** The driver would fall back to plaintext, or skip GSSAPI. */
    private void checkDirectNegotiation() {
        final Optional<LibpqSetting> direct = find("sslnegotiation").filter(setting -> setting.is("direct"));
        final boolean requiresGss =
                find("gssencmode").filter(gss -> gss.is(REQUIRE)).isPresent();
        if (direct.isPresent() && (!requiresTls() || requiresGss)) {
            throw direct.get().refusal("needs sslmode=require or stronger, and excludes gssencmode=require");
        }
    }

    private boolean hasOwnFactory() {
        return find("sslfactory")
                .filter(name -> !name.value().endsWith(".LibPQFactory"))
                .isPresent();
    }

    private void warnOfOwnFactory() {
        final boolean hasFiles =
                find("sslrootcert").isPresent() || find("sslcert").isPresent();
        if (hasOwnFactory() && (hasFiles || mode().startsWith("verify"))) {
            warn("the URL's sslfactory alone decides which certificates are trusted and sent");
        }
    }

    private void trust(final LibpqSetting root) {
        if (!requiresTls()) {
            warn(root.ignored("to verify the server, set sslmode=verify-full"));
        } else if (root.is("system")) {
            trustSystem(root);
        } else if (mode().equals(REQUIRE) && !Files.exists(Path.of(root.value()))) {
            warn(root.ignored("its file does not exist, so the server is not verified"));
        } else {
            verifyWith(root.value());
        }
    }

    /** With a root certificate, libpq verifies the server also under require. */
    private void verifyWith(final String rootFile) {
        PGProperty.SSL_ROOT_CERT.set(driver, rootFile);
        if (mode().equals(REQUIRE)) {
            PGProperty.SSL_MODE.set(driver, VERIFY_CA);
        }
    }

    /** Anyone can get a certificate from a public CA, so only the host's name proves anything. */
    private void trustSystem(final LibpqSetting root) {
        PGProperty.SSL_MODE.set(driver, VERIFY_FULL);
        final String bundle = sources.variable("SSL_CERT_FILE");
        if (!bundle.isEmpty()) {
            verifyWith(bundle);
        } else if (find("sslkey").isPresent()) {
            throw root.refusal("must name the CA's file if you use a client certificate");
        } else if (!hasOwnFactory()) {
            PGProperty.SSL_FACTORY.set(driver, DefaultJavaSSLFactory.class.getName());
        }
    }

    private void chooseClientCertificate() {
        if (find("sslcertmode").filter(setting -> setting.is("disable")).isPresent()) {
            PGProperty.SSL_CERT.set(driver, "");
            PGProperty.SSL_KEY.set(driver, "");
            return;
        }
        find("sslcert").ifPresent(certificate -> PGProperty.SSL_CERT.set(driver, certificate.value()));
        find("sslkey").ifPresent(this::useKey);
        final boolean hasKey = settings.containsKey("sslkey") || hasDefaultFile("postgresql.pk8");
        if (!hasKey && (find("sslcert").isPresent() || hasDefaultFile("postgresql.key"))) {
            warn("no client certificate is sent without sslkey; the server's CA belongs in sslrootcert");
        }
    }

    private void useKey(final LibpqSetting key) {
        PGProperty.SSL_KEY.set(driver, key.value());
        try {
            final String text = Files.readString(Path.of(key.value()), ISO_8859_1);
            if (text.contains("-----BEGIN PRIVATE KEY")) {
                driver.putIfAbsent(PGProperty.PEM_KEY_ALGORITHM.getName(), keyAlgorithm());
            } else if (text.contains("-----BEGIN")) {
                throw key.refusal("names a PEM key that is encrypted or not in PKCS #8;"
                        + " convert it with: openssl pkcs8 -topk8 -nocrypt -in OLD -out NEW");
            }
        } catch (IOException | CertificateException e) {
            // The files may yet appear, and the server may not ask for them.
            warn("the client's key or certificate can't be read; check sslcert and " + key.origin());
        }
    }

    /** The driver would assume RSA. */
    private String keyAlgorithm() throws IOException, CertificateException {
        final Path file = find("sslcert")
                .map(setting -> Path.of(setting.value()))
                .orElseGet(() -> sources.inHome(".postgresql/postgresql.crt"));
        try (InputStream in = Files.newInputStream(file)) {
            final Certificate certificate =
                    CertificateFactory.getInstance("X.509").generateCertificate(in);
            return certificate.getPublicKey().getAlgorithm();
        }
    }

    private void refuseUnsupported() {
        final String noRevocation = "the JDBC driver reads no revocation list; remove the setting";
        refuse("sslcrl", noRevocation);
        refuse("sslcrldir", noRevocation);
        if (mode().startsWith("verify") && hasDefaultFile("root.crl")) {
            throw new IllegalArgumentException("~/.postgresql/root.crl can't be honored: the JDBC driver reads no"
                    + " revocation list; remove the file, or set HOME to a directory without it");
        }
        final String fixedVersions = "the CLI offers TLS 1.2 and 1.3; limit the version on the server instead";
        refuse("ssl_min_protocol_version", fixedVersions, "TLSv1", "TLSv1.1", "TLSv1.2");
        refuse("ssl_max_protocol_version", fixedVersions, "TLSv1.3");
        refuse("sslcertmode", "use allow or disable", "allow", "disable");
        refuse("sslidentity", "use sslcert and sslkey");
        if (!mode().equals(VERIFY_FULL)) {
            refuse("sslaccept", "add sslmode=verify-full and sslrootcert", "accept_invalid_certs");
        }
    }

    private void refuse(final String keyword, final String advice, final String... acceptedValues) {
        final Optional<LibpqSetting> setting = find(keyword);
        if (setting.isPresent() && !setting.get().is(acceptedValues)) {
            throw setting.get().refusal("can't be honored: " + advice);
        }
    }

    private boolean hasDefaultFile(final String name) {
        return Files.exists(sources.inHome(".postgresql/" + name));
    }

    private void warn(final String warning) {
        sources.warnings().accept(warning);
    }
}
