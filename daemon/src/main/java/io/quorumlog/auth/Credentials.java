package io.quorumlog.auth;

import io.quorumlog.codec.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * Who a client is, as its own node tells the leader. The leader checks it against its own policy.
 *
 * @param passwordUser empty unless the client has logged in with a password
 * @param proofs one of these must be the {@link #proof} of a password that the leader accepts for that user
 */
public record Credentials(ClientInfo client, String passwordUser, List<String> proofs) {
    private static final int FIELDS = 5;

    /** Neither a password nor a line of the users file leaves a node. */
    static String proof(final String passwordHash) {
        return Users.hash(passwordHash.getBytes(StandardCharsets.US_ASCII));
    }

    public byte[] encode() {
        return String.join(
                        "\n",
                        client.address(),
                        Boolean.toString(client.isLocal()),
                        passwordUser,
                        String.join(",", proofs),
                        Objects.requireNonNullElse(client.certificateName(), ""))
                .getBytes(StandardCharsets.UTF_8);
    }

    public static Credentials decode(final byte[] encoded) {
        final String[] fields = new String(encoded, StandardCharsets.UTF_8).split("\n", FIELDS);
        if (fields.length < FIELDS) {
            throw new ProtocolException("a forwarded login has only " + fields.length + " fields");
        }
        return new Credentials(
                new ClientInfo(fields[0], Boolean.parseBoolean(fields[1]), fields[4].isEmpty() ? null : fields[4]),
                fields[2],
                List.of(fields[3].split(",", -1)));
    }
}
