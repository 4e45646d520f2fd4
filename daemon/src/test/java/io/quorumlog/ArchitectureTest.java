package io.quorumlog;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.quorumlog.codec.command.Command;
import io.quorumlog.request.Parts;
import io.quorumlog.request.RequestPart;
import io.quorumlog.table.WorkBudget;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Which package may use which: the layout in {@code docs/internals/architecture.md}. */
@AnalyzeClasses(packages = "io.quorumlog", importOptions = ImportOption.DoNotIncludeTests.class)
final class ArchitectureTest {
    private static final String[] SANS_IO = {
        "io.quorumlog.codec..",
        "io.quorumlog.raft..",
        "io.quorumlog.log..",
        "io.quorumlog.state..",
        "io.quorumlog.membership..",
        "io.quorumlog.table..",
        "io.quorumlog.writer..",
        "io.quorumlog.stream..",
        "io.quorumlog.job..",
        "io.quorumlog.session..",
        "io.quorumlog.request..",
        "io.quorumlog.connection..",
        "io.quorumlog.transaction..",
        "io.quorumlog.forward..",
        "io.quorumlog.space..",
        "io.quorumlog.command..",
        "io.quorumlog.auth..",
        "io.quorumlog.status..",
        "io.quorumlog.metrics..",
        "io.quorumlog.replica..",
        "io.quorumlog.warmup..",
        "io.quorumlog.clock.."
    };

    /**
     * Each package, and those that it may use besides the codec. A name includes its subpackages, unless they have a line
     * of their own.
     */
    private static final Map<String, List<String>> ALLOWED = parse("""
            node: auth backup connection encoding log membership net raft replica session state status metrics store stream table tls warmup writer
            net: auth clock log membership metrics platform raft replica request session state tls
            store: log metrics platform raft state
            clock: membership replica
            warmup: auth connection log membership raft replica request session state status table
            replica: auth connection forward job log membership metrics raft request session space state status stream table writer
            forward: auth connection log membership raft request session status stream table transaction
            session: auth command command.queue command.stream connection job log raft request status stream table transaction
            command: auth connection job log membership raft request state status stream table writer
            command.queue: auth command.stream request stream table
            job: command.stream log raft request status stream table
            command.stream: log raft request stream table
            transaction: auth connection log raft request status stream table writer
            connection: auth job log membership raft request state status stream table writer
            space: log membership metrics raft request state status stream table
            request: auth log raft status stream table
            stream: log raft status table
            writer: log raft table
            table: log raft
            log: raft state
            metrics: raft status
            state: raft
            membership: raft
            auth: raft
            raft:
            status:
            platform:
            backup:
            encoding:
            tls:
            codec:
            """);

    private static Map<String, List<String>> parse(final String lines) {
        return lines.lines()
                .map(line -> List.of(line.split(":? |:$", -1)))
                .collect(Collectors.toMap(words -> words.get(0), words -> words.subList(1, words.size())));
    }

    /** The line that a class belongs to, or its whole package if there is none. */
    private static String lineOf(final JavaClass type) {
        final String name = type.getPackageName().replaceFirst("^io\\.quorumlog\\.", "");
        return ALLOWED.keySet().stream()
                .filter(line -> (name + ".").startsWith(line + "."))
                .max(Comparator.comparingInt(String::length))
                .orElse(name);
    }

    @ArchTest
    static void packagesUseOnlyWhatTheyAreAllowedTo(final JavaClasses classes) {
        final List<String> forbidden = classes.stream()
                .filter(type ->
                        !type.getPackageName().matches("io\\.quorumlog\\.(client.*|certificates|processes|seeds)"))
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(use -> use.getTargetClass().getPackageName().startsWith("io.quorumlog."))
                .filter(use -> !isAllowed(lineOf(use.getOriginClass()), lineOf(use.getTargetClass())))
                .map(Dependency::getDescription)
                .toList();

        assertEquals(List.of(), forbidden);
    }

    private static boolean isAllowed(final String from, final String to) {
        final List<String> allowed = ALLOWED.get(from);
        return allowed != null && (to.equals(from) || to.equals("codec") || allowed.contains(to));
    }

    @ArchTest
    static final ArchRule commandHoldsOnlySubpackages =
            noClasses().that().doNotHaveSimpleName("package-info").should().resideInAPackage("io.quorumlog.command");

    @ArchTest
    static final ArchRule transactionsForwardingSpaceAndJobsHaveOneWayIn = classes()
            .that()
            .resideInAnyPackage(
                    "io.quorumlog.transaction", "io.quorumlog.forward", "io.quorumlog.space", "io.quorumlog.job")
            .and()
            .areTopLevelClasses()
            .and()
            .arePublic()
            .should()
            .haveNameMatching(".*\\.(Transactions|Forwarding|SpaceManager|SpaceHost|TrackedJobs)");

    @ArchTest
    static final ArchRule streamHandlersKnowNeitherBatchesNorHowTheirPartsAreKept = noClasses()
            .that()
            .resideInAPackage("io.quorumlog.command.stream..")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(RequestPart.class, Parts.Recorder.class)
            .orShould()
            .dependOnClassesThat(resideInAPackage("io.quorumlog.table..").and(not(type(WorkBudget.class))));

    @ArchTest
    static final ArchRule raftDoesNotKnowTheClientProtocol = noClasses()
            .that()
            .resideInAPackage("io.quorumlog.raft..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.quorumlog.codec.server..");

    @ArchTest
    static final ArchRule storeOpensNoSockets = noClasses()
            .that()
            .resideInAPackage("io.quorumlog.store..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("java.net..");

    @ArchTest
    static final ArchRule packagesFormNoCycle =
            slices().matching("io.quorumlog.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule whatTheSimulationRunsIsFreeOfIoThreadsClockRandomnessAndLogging = noClasses()
            .that()
            .resideInAnyPackage(SANS_IO)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.io..", "java.net..", "java.nio.channels..", "java.nio.file..", "org.slf4j..")
            .orShould()
            .dependOnClassesThat(resideInAPackage("java.util.concurrent..").and(not(type(TimeUnit.class))))
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.util.Random")
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.lang.Thread")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis");

    @ArchTest
    static final ArchRule sessionNamesNoCommand = noClasses()
            .that()
            .haveSimpleName("ClientSession")
            .should()
            .accessFieldWhere(target(owner(type(Command.class))));

    @ArchTest
    static final ArchRule onlyTheStoreKnowsChronicleAndTheSystem = noClasses()
            .that()
            .resideOutsideOfPackage("io.quorumlog.store..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("net.openhft..", "com.kenai.jffi..");

    @ArchTest
    static final ArchRule onlyTheNetTlsTheStoreAndTheClientKnowChannels = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.quorumlog.net..", "io.quorumlog.tls..", "io.quorumlog.store..", "io.quorumlog.client..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("java.nio.channels..");

    @ArchTest
    static final ArchRule onlyTlsKnowsItsLibrary = noClasses()
            .that()
            .resideOutsideOfPackage("io.quorumlog.tls..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("tlschannel..");
}
