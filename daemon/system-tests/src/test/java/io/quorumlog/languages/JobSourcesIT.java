package io.quorumlog.languages;

import static java.util.function.UnaryOperator.identity;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lints the job applications, and checks their types against the real libraries. */
@NullMarked
@Tag("slow")
class JobSourcesIT {
    @Test
    void pythonPassesRuffAndMypy(@TempDir final Path parent) throws IOException {
        final Path tools = Library.installed("python-checks/bin");
        assumeTrue(Files.isDirectory(tools), "Ruff and mypy are not installed");
        final JobApplication.Built built = JobApplication.PYTHON.build(parent, identity());
        RunningProgram.check(
                built.directory(),
                tools + "/ruff",
                "check",
                "--select=E,F,W,B,I,UP,SIM",
                "--line-length=130",
                "--config=src=[]",
                "billing.py",
                "jobs.py");
        RunningProgram.check(
                built.directory(),
                tools + "/mypy",
                "--strict",
                "--follow-imports=silent",
                "--python-executable",
                built.command().get(0),
                "billing.py",
                "jobs.py");
    }

    @Test
    void javaScriptPassesEslintAndTypeScript(@TempDir final Path parent) throws IOException {
        final Path web = Version.ROOT.resolve("client/console/src/web").toRealPath();
        final Path tools = web.resolve("node_modules/.bin");
        assumeTrue(Files.isDirectory(tools), "ESLint and TypeScript are not installed");
        final Path directory =
                JobApplication.JAVASCRIPT.build(parent, identity()).directory();
        RunningProgram.check(
                directory, tools + "/eslint", "--config", web + "/eslint.config.js", "--max-warnings=0", "billing.mjs");
        Files.writeString(
                directory.resolve("tsconfig.json"), """
                {"compilerOptions": {"checkJs": true, "strict": true, "noEmit": true, "skipLibCheck": true,
                 "module": "nodenext", "types": ["node"], "typeRoots": ["%s"]}, "files": ["billing.mjs"]}
                """.formatted(Library.installed("node-types/node_modules/@types")));
        RunningProgram.check(directory, tools + "/tsc");
    }

    /** If this is skipped, the other tests leave out Go too. */
    @Test
    void goCompilesWithTheRealLibrary(@TempDir final Path parent) throws IOException {
        assumeFalse(JobApplication.GO_MODULE.isEmpty(), "GO_JOBS_MODULE does not name a module with go-redis");
        JobApplication.GO.build(parent, identity());
    }
}
