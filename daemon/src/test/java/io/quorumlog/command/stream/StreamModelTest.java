package io.quorumlog.command.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.command.stream.StreamModel.Step;
import io.quorumlog.replica.ReplicaClient;
import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import io.quorumlog.replica.SingleMember;
import io.quorumlog.seeds.Seeds;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random commands get the replies of a {@link StreamModel}, while members restart, fail and delete files. */
class StreamModelTest {
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 16})
    void singleMemberAgreesThroughRestartsAndTrims(final int fanOut) {
        Seeds.run(3, random -> {
            final SingleMember member =
                    new SingleMember(32 * 1024, SingleMember.SMALL_LIMITS.withStreams(1 << 20, fanOut, 2));
            final StreamModel model = new StreamModel(random);
            for (int round = 0; round < 40; round++) {
                final List<Step> steps = Stream.generate(model::next)
                        .limit(1 + random.nextInt(100))
                        .toList();
                check(steps, member.client);
                if (random.nextInt(3) == 0) {
                    member.number("TRIM " + (member.replica.commitIndex() + 1));
                    member.idle(random.nextInt(4));
                }
                if (random.nextInt(4) == 0) {
                    member.restart();
                }
                check(model.readAll(), member.client);
            }
        });
    }

    @Test
    void allMembersAgreeThroughFailoversRestartsAndWipes() {
        Seeds.run(3, random -> {
            final ScriptedCluster cluster = new ScriptedCluster(3);
            final StreamModel model = new StreamModel(random);
            for (int round = 0; round < 15; round++) {
                final Member leader = cluster.leader(cluster.members);
                check(Stream.generate(model::next).limit(100).toList(), leader.client);
                leader.ask("TRIM " + (leader.replica.commitIndex() + 1));
                cluster.run(random.nextInt(1500));

                final Member victim = cluster.members.get(random.nextInt(3));
                cluster.cutOff(victim);
                victim.client.send("XADD s0 MAXLEN 0 * never committed", "DEL s1");
                final Member successor = cluster.leader(cluster.except(victim));
                check(Stream.generate(model::next).limit(30).toList(), successor.client);
                victim.client.await();
                assertTrue(victim.client.replies().matches("(-(UNCERTAIN|NOLEADER|NOTLEADER) [^-]*){2}"));
                switch (random.nextInt(3)) {
                    case 0 -> victim.restart();
                    case 1 -> cluster.wipe(victim);
                    default -> {}
                }
                cluster.connect(cluster.members);
                cluster.await(
                        "the catch-up",
                        () -> cluster.members.stream()
                                .allMatch(each -> !each.replica.isBlank()
                                        && each.replica.commitIndex() == successor.log.lastIndex()));
                cluster.members.forEach(each -> check(model.readAll(), each.client));
            }
        });
    }

    private static void check(final List<Step> steps, final ReplicaClient client) {
        client.mayHoldFiles = true; // Replies pause after a few disk reads, and files can be released meanwhile.
        assertEquals(
                steps.stream().map(Step::reply).collect(Collectors.joining(" ")),
                client.ask(steps.stream().map(Step::request).toArray(String[]::new)),
                () -> steps.stream().map(Step::request).toList().toString());
    }
}
