package io.quorumlog.client;

/**
 * Thrown when authentication, authorization or TLS fails. For example, the password is missing or wrong, the user's
 * role does not permit the request, a certificate has expired, or only one side uses TLS. The message gives the reason.
 * Nothing was changed, and retrying will not help until a password, a certificate or a setting is corrected. The subclass
 * {@link WriterReplacedException} reports a lost writer name, and may follow a change.
 */
public sealed class AccessException extends ServerErrorException permits WriterReplacedException {
    private static final long serialVersionUID = 1L;

    AccessException(String message) {
        super(message);
    }
}
