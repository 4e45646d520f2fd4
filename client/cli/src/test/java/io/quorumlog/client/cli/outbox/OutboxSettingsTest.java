package io.quorumlog.client.cli.outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

final class OutboxSettingsTest {
    private static PGSimpleDataSource parse(final String url) {
        return DatabaseUrl.dataSource(Map.of("QUORUMLOG_OUTBOX_URL", url, "PGPASSWORD", "variable"), warning -> {});
    }

    @ParameterizedTest
    @CsvSource({
        "jdbc:postgresql://db/shop?user=ada&password=a@b%26, a@b&",
        "postgres://ada:a+b%2F@db:5432/shop?sslmode=require, a+b/",
        "postgresql+psycopg://ada:a@b@db/shop, a@b",
        "postgresql://ada@db/shop, variable"
    })
    void readsTheUsualUrls(final String url, final String password) {
        final PGSimpleDataSource source = parse(url);
        assertEquals("the database 'shop' on db:5432", DatabaseUrl.describe(source));
        assertEquals("ada", source.getUser());
        assertEquals(password, source.getPassword());
    }

    @ParameterizedTest
    @CsvSource({
        "postgresql, a+b+c d, a+b+c d",
        "postgres, a+b+c d, a+b+c d",
        "postgresql+psycopg, a+b+c d, a b+c d",
        "jdbc:postgresql, a b+c d, a b+c d"
    })
    void plusFollowsTheRuleOfTheUrlsForm(final String scheme, final String database, final String parameter) {
        final String text = "a+b%2Bc%20d";
        final PGSimpleDataSource source =
                parse(scheme + "://db/" + text + "?sslmode=verify-full&sslrootcert=" + text + "&password=" + text);
        assertEquals(database, source.getDatabaseName());
        assertEquals(parameter, source.getSslRootCert());
        assertEquals(parameter, source.getPassword());
    }

    @ParameterizedTest
    @CsvSource({
        "'', is not set",
        "jdbc:mysql://db/shop?password=secret, is for mysql",
        "jdbc:oracle:thin:ada/secret@db, is for oracle",
        "postgresql://ada:1/secret@db/shop, not a valid URL",
        "postgresql://ada:1/secret?a=b@db/shop, not a valid URL",
        "postgresql://ada:secret%@db/shop, not a valid URL",
        "jdbc:postgresql://db:x/shop?password=secret, not a valid URL",
        "jdbc:postgresql://db/shop;password=secret, not a valid URL",
        "host=db password=secret, not a valid URL"
    })
    void refusalQuotesNoPassword(final String url, final String reason) {
        final String message =
                assertThrows(IllegalArgumentException.class, () -> parse(url)).toString();
        assertTrue(message.contains(reason), message);
        assertFalse(message.contains("secret"), message);
    }

    @ParameterizedTest
    @CsvSource({"postgresql://ada:secret@db/shop", "--url=jdbc:postgresql://db/shop?password=secret", "--pass=secret"})
    void unknownArgumentIsNotQuoted(final String argument) {
        final List<byte[]> words = words("outbox", "retry", argument);
        final Exception error = assertThrows(IllegalArgumentException.class, () -> OutboxArguments.parse(words));
        assertFalse(error.toString().contains("secret"), error::toString);
        assertTrue(error.toString().contains("QUORUMLOG_OUTBOX_URL"), error::toString);
    }

    @Test
    void limitsNeedAUnit() {
        assertEquals(Optional.of(2L << 30), limit("2GiB").size("--max-age"));
        assertEquals(Optional.of(Duration.ofDays(7)), limit("7d").duration("--max-age"));
        assertThrows(IllegalArgumentException.class, () -> limit("7").size("--max-age"));
        assertThrows(IllegalArgumentException.class, () -> limit("7").duration("--max-age"));
    }

    private static OutboxArguments limit(final String value) {
        return OutboxArguments.parse(words("outbox", "status", "--max-age", value));
    }

    private static List<byte[]> words(final String... texts) {
        return Stream.of(texts)
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
    }
}
