package io.quorumlog.tls;

import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;

/**
 * Which PEM files TLS is made of. Each may be null; {@code cert} and {@code key} go together.
 *
 * @param cert this end's certificate and its intermediates
 * @param key its key, not encrypted
 * @param ca the certificates of those who sign the other end's; null: those that Java trusts
 */
public record TlsFiles(Path cert, Path key, Path ca) {
    /**
     * Reads the files once. {@link TlsContext} follows their changes.
     *
     * @throws IOException in one line, which names the file and what is wrong with it
     */
    public SSLContext context() throws IOException {
        return TlsContext.open(this).current();
    }
}
