package io.quorumlog.auth;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.command.Permission;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class UsersTest {
    private static final Users.User APP = user("app", "old", "new");
    private static final Users.User GRAFANA = user("grafana", "secret");
    private static final Users.User OPS = new Users.User("ops", Permission.ADMIN, List.of(), true);
    private final Users users = new Users(Map.of("app", APP, "grafana", GRAFANA, "ops", OPS));

    private static Users.User user(final String name, final String... passwords) {
        return new Users.User(
                name,
                Permission.APPEND,
                List.of(passwords).stream()
                        .map(each -> Users.hash(each.getBytes(UTF_8)))
                        .toList(),
                false);
    }

    /** The hash is that of {@code sha256sum}, so that people can make it. */
    @Test
    void hashIsPlainSha256() {
        assertEquals(
                "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad", Users.hash("abc".getBytes(UTF_8)));
    }

    @Test
    void eachOfTwoPasswordsIsValidAndNobodyElses() {
        assertSame(APP, users.withPassword("app", "old".getBytes(UTF_8)));
        assertSame(APP, users.withPassword("app", "new".getBytes(UTF_8)));

        for (final String wrong :
                List.of("", "secret", "old ", "OLD", "oldnew", APP.passwords().get(0))) {
            assertNull(users.withPassword("app", wrong.getBytes(UTF_8)), wrong);
        }
        assertNull(users.withPassword("App", "old".getBytes(UTF_8)));
        assertNull(users.withPassword("", "old".getBytes(UTF_8)));
    }

    @Test
    void certificateIsForWhomItIsMeantAndNoPasswordFitsThere() {
        assertSame(OPS, users.withCertificate("ops"));
        assertNull(users.withCertificate("app"));
        assertNull(users.withPassword("ops", new byte[0]));
        assertNull(users.withPasswords("ops"));
        assertSame(APP, users.withPasswords("app"));
    }

    @Test
    void usersAreEqualIfEveryLineOfTheirsIs() {
        assertEquals(users, new Users(Map.of("ops", OPS, "grafana", user("grafana", "secret"), "app", APP)));
        assertNotEquals(users, new Users(Map.of("ops", OPS, "grafana", GRAFANA, "app", user("app", "old"))));
    }

    @Test
    void nodeServesSomebodyIfOneUserCanLogIn() {
        final Users certified = new Users(Map.of("ops", OPS));
        final Users none = new Users(Map.of());

        assertFalse(new AccessPolicy(AccessPolicy.Anonymous.NONE, users, false).servesNobody());
        assertTrue(new AccessPolicy(AccessPolicy.Anonymous.NONE, certified, false).servesNobody());
        assertFalse(new AccessPolicy(AccessPolicy.Anonymous.NONE, certified, true).servesNobody());
        assertTrue(new AccessPolicy(AccessPolicy.Anonymous.NONE, none, true).servesNobody());
        assertFalse(new AccessPolicy(AccessPolicy.Anonymous.LOCAL, none, false).servesNobody());
        assertTrue(new AccessPolicy(AccessPolicy.Anonymous.NONE, null, false).servesNobody());
        assertFalse(new AccessPolicy(AccessPolicy.Anonymous.NONE, null, true).servesNobody());
    }
}
