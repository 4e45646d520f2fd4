package io.quorumlog.node;

import io.quorumlog.tls.TlsFiles;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;

/**
 * Questions to the client port of a node on this machine, over one connection as long as that holds. The variables of the
 * text client say who asks, and whom to trust.
 */
final class LocalQuestions implements AutoCloseable {
    static final String USER = Setting.VARIABLE_PREFIX + "USER";
    static final String PASSWORD = Setting.VARIABLE_PREFIX + "PASSWORD";

    /** Begins what stands for an answer if no connection in TLS can be made. */
    private static final String TLS_TROUBLE = "-TLS ";
    /** A node's answer to who does not speak TLS. */
    private static final String TLS_ONLY = "-ERR this port speaks TLS only";

    private static final int ANSWER_TIMEOUT_MS = 1_000;
    /** Longest answer; STATUS is a page of text. */
    private static final int MAX_ANSWER_BYTES = 1 << 16;

    private final int port;
    private final boolean speaksTls;
    private final Map<String, String> environment;
    private Socket socket; // null: not connected
    private DataInputStream in;

    /** @param environment as of {@link System#getenv()} */
    LocalQuestions(final int port, final boolean speaksTls, final Map<String, String> environment) {
        this.port = port;
        this.speaksTls = speaksTls;
        this.environment = environment;
    }

    /** Returns the reply: a line as it comes, or the text of a bulk string; empty if there is none in time. */
    String ask(final String command) {
        try {
            if (socket == null) {
                final String refusal = connect();
                if (isRefusal(refusal)) {
                    close();
                    return refusal;
                }
            }
            send(command);
            return receive();
        } catch (final SSLException e) {
            close();
            return TLS_TROUBLE + e.getMessage();
        } catch (final IOException | NumberFormatException noAnswer) {
            close();
            return "";
        }
    }

    /** Whether a reply says that the node does not serve who asks. */
    static boolean isRefusal(final String reply) {
        return reply.startsWith("-NOAUTH")
                || reply.startsWith("-WRONGPASS")
                || reply.startsWith("-DENIED")
                || reply.startsWith(TLS_ONLY)
                || reply.startsWith(TLS_TROUBLE);
    }

    /** What is missing where nodes refuse to answer. */
    static String reason(final String refusal, final Map<String, String> environment) {
        if (refusal.startsWith(TLS_TROUBLE)) {
            return "no connection in TLS: " + refusal.substring(TLS_TROUBLE.length());
        }
        if (refusal.startsWith(TLS_ONLY)) {
            return "the nodes speak TLS only; set " + Setting.TLS_CA.environmentVariable();
        }
        return isUser(environment)
                ? "the nodes refuse " + USER + "=" + ConfigException.echo(environment.get(USER)) + ": "
                        + refusal.substring(1)
                : "the nodes answer only to users; set " + USER + " and " + PASSWORD;
    }

    private static boolean isUser(final Map<String, String> environment) {
        return !environment.getOrDefault(USER, "").isEmpty()
                && !environment.getOrDefault(PASSWORD, "").isEmpty();
    }

    /** Connects and logs in; returns the answer to that. */
    private String connect() throws IOException {
        socket = new Socket();
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), ANSWER_TIMEOUT_MS);
        socket.setSoTimeout(ANSWER_TIMEOUT_MS);
        if (speaksTls) {
            // On this machine, nobody but the node is behind its port, by whichever names its certificate calls it.
            final SSLSocketFactory factory = context().getSocketFactory();
            socket = factory.createSocket(socket, socket.getInetAddress().getHostAddress(), port, true);
        }
        in = new DataInputStream(socket.getInputStream());
        final String password = environment.getOrDefault(PASSWORD, "");
        if (password.isEmpty()) {
            return "";
        }
        send("AUTH", isUser(environment) ? environment.get(USER) : "default", password);
        final String answer = receive();
        return isUser(environment) ? answer : ""; // without a user, the node may serve this client anyway
    }

    private SSLContext context() throws SSLException {
        try {
            final Path key = file(Setting.TLS_KEY);
            return new TlsFiles(key == null ? null : file(Setting.TLS_CERT), key, file(Setting.TLS_CA)).context();
        } catch (final IOException e) {
            throw new SSLException(e.getMessage(), e);
        }
    }

    private Path file(final Setting setting) {
        final String name = environment.getOrDefault(setting.environmentVariable(), "");
        return name.isEmpty() ? null : Path.of(name);
    }

    private void send(final String... words) throws IOException {
        final ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes(("*" + words.length + "\r\n").getBytes(StandardCharsets.US_ASCII));
        for (final String word : words) {
            final byte[] bytes = word.getBytes(StandardCharsets.UTF_8);
            request.writeBytes(("$" + bytes.length + "\r\n").getBytes(StandardCharsets.US_ASCII));
            request.writeBytes(bytes);
            request.writeBytes(new byte[] {'\r', '\n'});
        }
        socket.getOutputStream().write(request.toByteArray());
    }

    private String receive() throws IOException {
        final String line = readLine();
        if (!line.startsWith("$")) {
            return line;
        }
        final int length = Integer.parseInt(line.substring(1));
        if (length > MAX_ANSWER_BYTES) {
            throw new IOException("a reply of " + length + " bytes");
        }
        final byte[] text = new byte[length + 2];
        in.readFully(text);
        return new String(text, 0, length, StandardCharsets.UTF_8);
    }

    private String readLine() throws IOException {
        final StringBuilder line = new StringBuilder();
        for (int c = in.readUnsignedByte(); c != '\n'; c = in.readUnsignedByte()) {
            if (line.length() == MAX_ANSWER_BYTES) {
                throw new IOException("a reply without end");
            }
            if (c != '\r') {
                line.append((char) c);
            }
        }
        return line.toString();
    }

    @Override
    public void close() {
        try {
            if (socket != null) {
                socket.close();
            }
        } catch (final IOException e) {
            // it is being given up
        }
        socket = null;
    }
}
