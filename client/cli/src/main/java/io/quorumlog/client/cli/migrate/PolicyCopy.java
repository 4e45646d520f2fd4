package io.quorumlog.client.cli.migrate;

import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.value;

import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Copies a stream's MAXAGE and the policies of its groups from another cluster. */
final class PolicyCopy {
    private PolicyCopy() {}

    /** Returns -1 if the stream is gone, or its cluster is too old for policies. */
    static long maxAgeMs(RemoteStream source) throws IOException {
        Reply settings = source.server().attempt("XINFO", "CONFIG", source.key());
        if (StreamReplies.isNoStream(settings)
                || (settings instanceof Reply.Failure failure && failure.text().startsWith("ERR unknown"))) {
            return -1;
        }
        return number(value(StreamReplies.array(source.server().checked(settings, "XINFO"), 0), "maxage"));
    }

    /** Returns how many of them the target can't have. */
    static int copy(RemoteStream source, RemoteStream target, String prefix) throws IOException {
        long maxAgeMs = maxAgeMs(source);
        if (maxAgeMs < 0) {
            return 0;
        }
        List<List<Object>> commands = new ArrayList<>();
        if (maxAgeMs > 0) {
            commands.add(List.of("XCFGSET", target.key(), "MAXAGE", maxAgeMs));
        }
        for (RemoteStream.Group group : source.groups(0)) {
            List<Reply> policy = source.server().list("XINFO", "CONFIG", source.key(), group.name());
            List<Object> words = new ArrayList<>();
            for (int i = 0; i < policy.size(); i += 2) {
                if (policy.get(i + 1) instanceof Reply.Bulk name) {
                    words.addAll(List.of(policy.get(i), prefix + Server.text(name)));
                } else if (policy.get(i + 1) instanceof Reply.Number number && number.value() > 0) {
                    words.addAll(List.of(policy.get(i), number.value()));
                }
            }
            if (!words.isEmpty()) {
                words.addAll(0, List.of("XGROUP", "POLICY", target.key(), group.name()));
                commands.add(words);
            }
        }
        if (target.server().clusterId == null) {
            return commands.size();
        }
        for (List<Object> words : commands) {
            target.server().call(words.toArray());
        }
        return 0;
    }
}
