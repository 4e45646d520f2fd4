package io.quorumlog.tls;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAKey;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;

/**
 * A private key in PKCS#8, PKCS#1 ({@code RSA PRIVATE KEY}) or SEC 1 ({@code EC PRIVATE KEY}). As in OpenSSL, the structure
 * decides, and not the PEM label. Algorithm and curve are taken from the certificate, so explicit curve parameters work too.
 *
 * @param bare the key without the PKCS#8 envelope
 */
record EncodedKey(byte[] bare) {
    private static final int PKCS1_FIELDS = 9;

    /** @return null if the bytes are not an unencrypted key in one of these formats */
    static EncodedKey parse(final byte[] der) {
        final List<Der> fields = Der.sequence(der);
        if (fields.size() < 2 || fields.get(0).tag() != Der.INTEGER) {
            return null;
        }
        if (fields.get(1).tag() == Der.SEQUENCE) {
            final boolean isPkcs8 = fields.size() > 2 && fields.get(2).tag() == Der.OCTET_STRING;
            return isPkcs8 ? new EncodedKey(fields.get(2).content()) : null;
        }
        return fields.get(1).tag() == Der.OCTET_STRING || fields.size() >= PKCS1_FIELDS ? new EncodedKey(der) : null;
    }

    /**
     * @return null if this is not the private half of that key
     * @throws GeneralSecurityException if Java does not support the algorithm or the curve
     */
    PrivateKey matching(final PublicKey publicKey) throws GeneralSecurityException {
        final PrivateKey key;
        try {
            key = decode(publicKey);
        } catch (final InvalidKeySpecException anotherAlgorithm) {
            return null;
        }
        return isPair(key, publicKey) ? key : null;
    }

    private PrivateKey decode(final PublicKey publicKey) throws GeneralSecurityException {
        final KeyFactory factory = KeyFactory.getInstance(publicKey.getAlgorithm());
        if (publicKey instanceof ECPublicKey ec) {
            final List<Der> fields = Der.sequence(bare);
            final boolean isSec1 = fields.size() > 1 && fields.get(1).tag() == Der.OCTET_STRING;
            final BigInteger secret = isSec1 ? new BigInteger(1, fields.get(1).content()) : BigInteger.ZERO;
            if (secret.signum() == 0 || secret.compareTo(ec.getParams().getOrder()) >= 0) {
                throw new InvalidKeySpecException("not a key for this curve");
            }
            return factory.generatePrivate(new ECPrivateKeySpec(secret, ec.getParams()));
        }
        final Der algorithm = Der.sequence(publicKey.getEncoded()).get(0);
        return factory.generatePrivate(new PKCS8EncodedKeySpec(
                Der.encodeSequence(new Der(Der.INTEGER, new byte[1]), algorithm, new Der(Der.OCTET_STRING, bare))));
    }

    private static boolean isPair(final PrivateKey key, final PublicKey publicKey) throws GeneralSecurityException {
        if (key instanceof RSAKey secret && publicKey instanceof RSAKey known) {
            return secret.getModulus().equals(known.getModulus());
        }
        final String algorithm = switch (key.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case "DSA" -> "SHA256withDSA";
            default -> key.getAlgorithm();
        };
        final byte[] text = {1, 2, 3};
        final Signature signer = Signature.getInstance(algorithm);
        signer.initSign(key);
        signer.update(text);
        final byte[] signature = signer.sign();
        signer.initVerify(publicKey);
        signer.update(text);
        return signer.verify(signature);
    }
}
