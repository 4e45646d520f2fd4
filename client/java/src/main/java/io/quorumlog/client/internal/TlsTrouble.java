package io.quorumlog.client.internal;

import java.io.IOException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.Locale;
import javax.net.ssl.SSLException;

/** Says what is wrong with TLS in words that fit behind a node's address. Java's own name its classes. */
final class TlsTrouble {
    private TlsTrouble() {}

    /**
     * What a failure of TLS means: a {@link RefusedException} if the next attempt would end likewise.
     *
     * @param host by which the client calls the node.
     */
    static IOException of(SSLException e, String host) {
        String message = String.valueOf(e.getMessage());
        if (message.toLowerCase(Locale.ROOT).contains("unrecognized ssl message")) {
            return new RefusedException("does not use TLS on this port", e);
        }
        if (message.contains("alert: ") && message.contains("certificate")) {
            return new RefusedException("rejected this client's certificate (" + message + ")", e);
        }
        boolean isCertificate = false;
        Throwable last = e;
        for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
            isCertificate |= cause instanceof CertificateException;
            last = cause;
        }
        return isCertificate ? new RefusedException("presented a certificate " + fault(last, host), e) : e;
    }

    /** @param reason the exception that is the cause of all others */
    private static String fault(Throwable reason, String host) {
        String message = String.valueOf(reason.getMessage());
        if (reason instanceof CertificateExpiredException) {
            return "that has expired (" + message + ")";
        }
        if (reason instanceof CertificateNotYetValidException) {
            return "that is not valid yet (" + message + ")";
        }
        if (reason instanceof CertPathBuilderException || message.contains("trust anchors")) {
            return "that is not issued by a trusted CA";
        }
        return message.startsWith("No ") ? "that is not valid for " + host : "that can't be accepted: " + message;
    }
}
