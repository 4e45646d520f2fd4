package io.quorumlog.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.certificates.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys, chains and subjects as OpenSSL, cert-manager and corporate CAs write them. */
final class FileFormatsTest {
    private static final String SIGN =
            "openssl req -new -key key -subj /CN=node | openssl x509 -req -CA ca.crt -CAkey ca.key"
                    + " -CAcreateserial -extfile node.ext -out cert";

    @TempDir
    Path directory;

    private TestCertificates ca;

    @BeforeEach
    void makeCa() {
        ca = TestCertificates.in(directory);
        ca.local("node");
    }

    private TlsContext open(final String cert, final String key, final String trusted) throws IOException {
        return TlsContext.open(
                new TlsFiles(directory.resolve(cert), directory.resolve(key), directory.resolve(trusted)));
    }

    /** A handshake with a client that trusts only the root. */
    private void assertServes(final TlsContext server) throws IOException {
        final TlsContext client = TlsContext.open(new TlsFiles(null, null, ca.ca()));
        assertEquals(
                "node", CertificateNames.identity(TlsStreamTest.connect(server, client, "localhost")[1].certificate()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "openssl genrsa -traditional -out key 2048",
                "openssl genrsa -out key 2048",
                "openssl ecparam -genkey -name prime256v1 -out key",
                "openssl ecparam -genkey -name secp384r1 -noout -out key",
                "openssl ecparam -genkey -name secp521r1 | openssl ec -no_public -out key",
                "openssl genpkey -algorithm ed25519 -out key",
                "openssl genpkey -algorithm RSA-PSS -out key",
                "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -outform der -out key"
            })
    @Tag("tools")
    void keyIsServed(final String generate) throws IOException {
        Files.writeString(directory.resolve("node.ext"), TestCertificates.LOCAL);
        ca.shell(generate + "\n" + SIGN);

        assertServes(open("cert", "key", "ca.crt"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cp node.crt cert; openssl ec -in node.key -param_enc explicit -out key",
                "cp node.crt cert; sed 's/PRIVATE/EC PRIVATE/' node.key >key",
                "cat node.key node.crt >cert; cp cert key",
                "openssl x509 -in node.crt -text -trustout -addtrust serverAuth -out cert; openssl ec -in node.key -text -out key",
                "openssl x509 -in node.crt -outform der -out cert; cp node.key key"
            })
    @Tag("tools")
    void otherFormOfTheSameFilesIsServed(final String convert) throws IOException {
        ca.shell(convert);

        assertServes(open("cert", "key", "ca.crt"));
    }

    @ParameterizedTest
    @CsvSource({
        "sub/node.crt sub.crt, ca.crt",
        "sub/node.crt ca.crt sub.crt, ca.crt",
        "ca.crt sub.crt sub/node.crt, ca.crt",
        "sub/node.crt sub/node.crt node.crt sub.crt sub.crt, ca.crt",
        "sub/node.crt, ca.crt sub.crt"
    })
    void chainIsCompletedAndOrdered(final String chain, final String trusted) throws IOException {
        ca.intermediate("sub", 1).local("node");
        ca.shell("cat " + chain + " >cert; cat " + trusted + " >trusted");

        assertServes(open("cert", "sub/node.key", "trusted"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"openssl genrsa -traditional -out key 2048", "openssl ecparam -genkey -name secp521r1 -out key"})
    @Tag("tools")
    void keyOfAnotherTypeIsNotTheKey(final String generate) {
        ca.shell(generate);

        assertEquals(
                "tls-key=" + directory.resolve("key") + ": is not the key of tls-cert=" + directory.resolve("node.crt"),
                assertThrows(IOException.class, () -> open("node.crt", "key", "ca.crt"))
                        .getMessage());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "tls-key | traditional format | ec -in node.key -aes128 -passout pass:secret",
                "tls-key | encrypted key in PKCS#8 | pkey -in node.key -aes128 -passout pass:secret",
                "tls-key | encrypted key in PKCS#8 | pkcs8 -topk8 -in node.key -outform der -passout pass:secret",
                "tls-key | PKCS#12 | pkcs12 -export -in node.crt -inkey node.key -passout pass:secret",
                "tls-cert | PKCS#12 | pkcs12 -export -in node.crt -inkey node.key -certfile ca.crt -passout pass:secret",
                "tls-ca | PKCS#12 | pkcs12 -export -nokeys -in ca.crt -passout pass:secret",
                "tls-cert | PKCS#7 | crl2pkcs7 -nocrl -certfile ca.crt -certfile node.crt",
                "tls-ca | PKCS#7 | crl2pkcs7 -nocrl -certfile ca.crt -outform der"
            })
    @Tag("tools")
    void messageNamesTheFormatAndACommandThatConvertsIt(final String setting, final String format, final String make)
            throws IOException {
        final String file = "it's a file";
        ca.shell("openssl " + make + " -out \"" + file + "\"");

        final String message =
                assertThrows(IOException.class, () -> openWith(setting, file)).getMessage();
        assertTrue(message.startsWith(setting + "=" + directory.resolve(file) + ": "), message);
        assertTrue(message.contains(format), message);
        final String command = message.substring(message.indexOf('"') + 1, message.lastIndexOf('"'));
        ca.shell(command + (make.contains("secret") ? " -passin pass:secret" : "")); // a person types it

        assertServes(openWith(setting, file + "." + setting + ".pem"));
    }

    private TlsContext openWith(final String setting, final String file) throws IOException {
        return open(
                setting.equals("tls-cert") ? file : "node.crt",
                setting.equals("tls-key") ? file : "node.key",
                setting.equals("tls-ca") ? file : "ca.crt");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/DC=com/DC=corp/CN=Users/CN=app | utf8only | DNS:other | app",
                "/O=corp/CN=app+UID=4711 | utf8only | DNS:other | app",
                "/CN=Doe, Jane/emailAddress=jane@corp.example | utf8only | DNS:other | Doe, Jane",
                "/CN=app | MASK:0x800 | DNS:other | app",
                "/CN=app | MASK:0x4 | DNS:other | app",
                "/O=SPIRE | utf8only | DNS:app.svc,URI:spiffe://corp/app | spiffe://corp/app",
                "/ | utf8only | critical,DNS:app.svc | app.svc",
                "/O=corp | utf8only | IP:10.0.0.1 | O=corp"
            })
    @Tag("tools")
    void userNameIsTheMostSpecificCommonNameOrElseAnAlternativeName(
            final String subject, final String stringTypes, final String alternativeNames, final String expected)
            throws IOException {
        ca.shell("""
                printf '[req]\\nstring_mask=%s\\ndistinguished_name=names\\n[names]\\n' >req.cnf
                echo 'subjectAltName=%s' >user.ext
                openssl req -new -config req.cnf -key node.key -multivalue-rdn -subj '%s' |
                    openssl x509 -req -CA ca.crt -CAkey ca.key -CAcreateserial -extfile user.ext -out cert
                """.formatted(stringTypes, alternativeNames, subject));

        final X509Certificate certificate = PemFile.read("tls-cert", directory.resolve("cert"))
                .certificates()
                .get(0);

        assertEquals(expected, CertificateNames.identity(certificate));
    }
}
