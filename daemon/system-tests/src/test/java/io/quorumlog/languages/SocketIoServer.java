package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;

/** The manual's Socket.IO server. It broadcasts its name with rising numbers, and has one client that prints what it receives. */
record SocketIoServer(String name, RunningProgram program) implements AutoCloseable {
    private static final String BROADCASTS = """
            import { once } from "node:events";
            import { createServer } from "node:http";
            import { io as connect } from "socket.io-client";

            const http = createServer().listen(0, "127.0.0.1");
            io.attach(http);
            await once(http, "listening");
            connect(`http://127.0.0.1:${http.address().port}`, { transports: ["websocket"] })
              .on("tick", (sender, number) => console.log("received", sender, number));

            let number = 0;
            setInterval(() => {
              console.log("sent", ++number);
              io.emit("tick", "NAME", number);
            }, 100);
            """;

    static void assume() {
        assumeTrue(
                Files.isDirectory(Library.installed("node/node_modules/@socket.io/redis-streams-adapter")),
                "Socket.IO's streams adapter is not installed");
    }

    static SocketIoServer start(final String name, final ProcessCluster cluster, final int balancerPort)
            throws IOException {
        final String server = LanguagesPage.example("streams/socket-io.mjs", cluster);
        return new SocketIoServer(
                name,
                Library.NODE_REDIS.start(
                        Files.createDirectory(cluster.directory().resolve(name)),
                        server.replace(":6379", ":" + balancerPort) + BROADCASTS.replace("NAME", name)));
    }

    /** Waits until the client has a broadcast that the other server has not sent yet. */
    void awaitNewBroadcastFrom(final SocketIoServer sender) {
        final int sent = numbers(sender.program.lines(), "sent ").size();
        program.awaitLines(
                "broadcast of " + sender.name + " after number " + sent,
                lines ->
                        numbers(lines, "received " + sender.name + " ").stream().anyMatch(number -> number > sent));
    }

    /** From its first broadcast to its last, the client got exactly those that the stream has, in the same order. */
    void checkBroadcastsFrom(final SocketIoServer sender, final String stream) {
        final List<Integer> stored = Pattern.compile("\"tick\",\"" + sender.name + "\",(\\d+)")
                .matcher(stream)
                .results()
                .map(broadcast -> Integer.valueOf(broadcast.group(1)))
                .toList();
        final List<Integer> received = numbers(program.lines(), "received " + sender.name + " ");
        assertTrue(Collections.indexOfSubList(stored, received) >= 0, name + " got " + received + " of " + stored);
    }

    private static List<Integer> numbers(final List<String> lines, final String prefix) {
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .map(line -> Integer.valueOf(line.substring(prefix.length())))
                .toList();
    }

    @Override
    public void close() {
        program.close();
    }
}
