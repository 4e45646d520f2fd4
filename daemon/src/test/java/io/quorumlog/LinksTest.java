package io.quorumlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each relative link in README and on the pages under {@code docs/} leads to a file, and to a heading if it names one. */
class LinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```$");
    private static final Pattern CODE = Pattern.compile("`[^`\n]*`");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern ELSEWHERE = Pattern.compile("[a-z]+:.*");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.+?) *$");

    @Test
    void everyRelativeLinkLeadsSomewhere() throws IOException {
        final List<String> broken = new ArrayList<>();
        int links = 0;
        for (final Path page : pages()) {
            final String text = CODE.matcher(withoutBlocks(page)).replaceAll("");
            for (final String link : found(LINK, text)) {
                if (!ELSEWHERE.matcher(link).matches()) {
                    links++;
                    if (!leadsSomewhere(page, link)) {
                        broken.add(ROOT.relativize(page) + ": " + link);
                    }
                }
            }
        }

        assertEquals(List.of(), broken);
        assertFalse(links == 0, "no link was found");
    }

    private static boolean leadsSomewhere(final Path page, final String link) throws IOException {
        final int hash = link.indexOf('#');
        final String file = hash < 0 ? link : link.substring(0, hash);
        final Path target = file.isEmpty() ? page : page.resolveSibling(file).normalize();
        return Files.exists(target) && (hash < 0 || anchors(target).contains(link.substring(hash + 1)));
    }

    /** As GitHub makes them: small letters, digits, hyphens and underscores; a heading that returns gets a number. */
    private static Set<String> anchors(final Path page) throws IOException {
        final Set<String> anchors = new HashSet<>();
        for (final String heading : found(HEADING, withoutBlocks(page))) {
            final String anchor = heading.toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-');
            int returned = 0;
            for (String free = anchor; !anchors.add(free); free = anchor + "-" + returned) {
                returned++;
            }
        }
        return anchors;
    }

    private static List<String> found(final Pattern pattern, final String text) {
        return pattern.matcher(text)
                .results()
                .map((final MatchResult match) -> match.group(1))
                .toList();
    }

    private static String withoutBlocks(final Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(
                            Stream.of("README.md", "SECURITY.md", "CONTRIBUTING.md")
                                    .map(ROOT::resolve),
                            docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }
}
