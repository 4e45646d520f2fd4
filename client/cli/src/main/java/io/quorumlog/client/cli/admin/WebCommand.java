package io.quorumlog.client.cli.admin;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.session.Options;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.internal.Access;
import io.quorumlog.client.web.WebConsole;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;

/** {@code web}: a console in the browser, until Ctrl-C. */
public final class WebCommand {
    public static final String NAME = "web";

    private static final String DEFAULT_HOST = "127.0.0.1";
    private static final String DEFAULT_PORT = "6580";
    private static final int MAX_PORT = 65535;
    private static final String KEY_VARIABLE = "QUORUMLOG_CONSOLE_KEY";
    /** Nothing limits the rate of guesses, so a key is long. These characters need no escape in a URL or a header. */
    private static final String KEY = "[A-Za-z0-9_-]{32,}";

    private final InetSocketAddress address;
    private final List<String> names;
    private final String key; // null: the console chooses one

    private WebCommand(InetSocketAddress address, List<String> names, String key) {
        this.address = address;
        this.names = names;
        this.key = key;
    }

    public static WebCommand parse(Arguments arguments, Map<String, String> environment) throws Options.Ends {
        if (arguments.words().size() > 1) {
            throw Options.wrong("web takes only options, such as --port");
        }
        String host = arguments.text("--host").orElse(DEFAULT_HOST);
        int port = port(arguments.text("--port").orElse(DEFAULT_PORT));
        InetSocketAddress address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new Options.Ends("--host " + host + ": unknown host", 2);
        }
        return new WebCommand(address, arguments.texts("--allow-host"), key(environment));
    }

    /** The error omits the value, because it is a secret. */
    private static String key(Map<String, String> environment) throws Options.Ends {
        String key = environment.get(KEY_VARIABLE);
        if (key != null && !key.matches(KEY)) {
            throw new Options.Ends(
                    KEY_VARIABLE + " must have at least 32 characters, and only letters, digits, - and _;"
                            + " generate a key with openssl rand -hex 16, or unset the variable to get a random key",
                    2);
        }
        return key;
    }

    private static int port(String text) throws Options.Ends {
        int port = text.matches("[1-9][0-9]{0,4}") ? Integer.parseInt(text) : 0;
        if (port < 1 || port > MAX_PORT) {
            throw new Options.Ends("--port " + text + ": must be a whole number from 1 to " + MAX_PORT, 2);
        }
        return port;
    }

    /**
     * Runs until the thread is interrupted, or the program ends.
     *
     * @throws Options.Ends if it can't listen.
     */
    public void run(
            QuorumLogClient client,
            Function<List<String>, QuorumLogClient> clients,
            Access access,
            Options options,
            Output output)
            throws Options.Ends {
        List<String> servers =
                Arrays.stream(options.servers().split(",")).map(String::strip).toList();
        String scripts = System.getProperty("quorumlog.scripts");
        WebConsole.Settings settings = new WebConsole.Settings(
                address, names, servers, access, scripts == null ? null : Path.of(scripts), key);
        try (WebConsole console = new WebConsole(settings, client, clients)) {
            output.line("The console: " + console.url() + "  (press Ctrl+C to stop)");
            output.flush();
            new CountDownLatch(1).await();
        } catch (IOException e) {
            boolean isTaken =
                    e instanceof BindException && String.valueOf(e.getMessage()).contains("in use");
            throw new Options.Ends(
                    "can't listen on port " + address.getPort() + " of " + address.getHostString() + ": "
                            + (isTaken ? "already in use; choose another with --port" : e.getMessage()),
                    1);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
