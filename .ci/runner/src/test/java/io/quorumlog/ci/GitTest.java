package io.quorumlog.ci;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("tools")
class GitTest {
    @Test
    void changesAreListedFromTheWorkingTreeBackToTheBase(@TempDir final Path root) throws Exception {
        final Git git = new Git(root);
        git.run("init", "--quiet");
        git.run("config", "user.name", "test");
        git.run("config", "user.email", "test@example.com");
        commit(git, "released");
        final String base = git.head();
        commit(git, "first");
        git.run("mv", "first", "moved");
        commit(git, "second");
        Files.writeString(root.resolve("second"), "edited");
        Files.writeString(root.resolve("untracked"), "new");

        assertEquals(
                List.of(List.of("second", "untracked"), List.of("first", "moved", "second"), List.of("first")),
                git.changesSince(base));
        final String missingCommit = "1".repeat(base.length());
        assertEquals(List.of("released"), git.changesSince(missingCommit).get(3));
    }

    private static void commit(final Git git, final String file) throws Exception {
        Files.writeString(git.root().resolve(file), file);
        git.run("add", file);
        git.run("commit", "--quiet", "--no-gpg-sign", "--message", file);
    }
}
