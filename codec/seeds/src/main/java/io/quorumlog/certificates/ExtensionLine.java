package io.quorumlog.certificates;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.jspecify.annotations.NullMarked;

/** Parses the part of OpenSSL's notation for certificate extensions that tests use, and refuses the rest. */
@NullMarked
final class ExtensionLine {
    private static final Map<String, Integer> NAME_TYPES =
            Map.of("DNS", GeneralName.dNSName, "IP", GeneralName.iPAddress);
    private static final Map<String, Integer> USAGES = Map.of(
            "keyAgreement", KeyUsage.keyAgreement, "keyCertSign", KeyUsage.keyCertSign, "cRLSign", KeyUsage.cRLSign);
    private static final Map<String, KeyPurposeId> PURPOSES =
            Map.of("serverAuth", KeyPurposeId.id_kp_serverAuth, "clientAuth", KeyPurposeId.id_kp_clientAuth);
    private static final Map<String, BasicConstraints> CONSTRAINTS = Map.of("CA:TRUE", new BasicConstraints(true));

    private ExtensionLine() {}

    static Extension parse(final String line) throws IOException {
        final String[] sides = line.split("=", 2);
        final List<String> values = new ArrayList<>(List.of(sides[1].split(",", -1)));
        final boolean isCritical = values.remove("critical");
        return switch (sides[0]) {
            case "subjectAltName" -> Extension.create(Extension.subjectAlternativeName, isCritical, names(values));
            case "keyUsage" -> Extension.create(Extension.keyUsage, isCritical, usages(values));
            case "extendedKeyUsage" -> Extension.create(Extension.extendedKeyUsage, isCritical, purposes(values));
            case "basicConstraints" ->
                Extension.create(Extension.basicConstraints, isCritical, lookUp(CONSTRAINTS, String.join(",", values)));
            default -> throw new IllegalArgumentException("unsupported extension: " + line);
        };
    }

    private static GeneralNames names(final List<String> values) {
        return new GeneralNames(values.stream()
                .map(value -> value.split(":", 2))
                .map(parts -> new GeneralName(lookUp(NAME_TYPES, parts[0]), parts[1]))
                .toArray(GeneralName[]::new));
    }

    private static KeyUsage usages(final List<String> values) {
        return new KeyUsage(
                values.stream().mapToInt(value -> lookUp(USAGES, value)).reduce(0, (all, bit) -> all | bit));
    }

    private static ExtendedKeyUsage purposes(final List<String> values) {
        return new ExtendedKeyUsage(
                values.stream().map(value -> lookUp(PURPOSES, value)).toArray(KeyPurposeId[]::new));
    }

    private static <T> T lookUp(final Map<String, T> known, final String word) {
        final T value = known.get(word);
        if (value == null) {
            throw new IllegalArgumentException(word + " is not one of " + known.keySet());
        }
        return value;
    }
}
