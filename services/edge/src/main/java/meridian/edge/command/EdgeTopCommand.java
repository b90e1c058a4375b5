package meridian.edge.command;

import java.io.Console;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import meridian.base.Address;
import meridian.base.Machine;
import meridian.base.Ticker;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.HttpJson;
import meridian.command.OutputFormat;
import meridian.command.Screen;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "top",
        description = "Shows live what goes through a gateway on this machine, by route and by endpoint.",
        footer = {
            "",
            "All figures are of the time since the last look. The gateway needs a port to be asked on, such as",
            "admin: \"127.0.0.1:9901\" in its configuration.",
            "",
            "Examples:",
            "  meridian edge top",
            "  meridian edge top --every 10 --looks 6 --output json"
        })
final class EdgeTopCommand implements Callable<Integer> {
    private static final Duration ANSWER_MAX = Duration.ofSeconds(5);
    private static final String CLEAR = "\033[H\033[2J";

    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description = "Where the gateway is asked (default: ${DEFAULT-VALUE}).",
            defaultValue = "127.0.0.1:9901")
    private String admin = "";

    @Option(
            names = "--every",
            paramLabel = "SECONDS",
            description = "The time between two looks (default: ${DEFAULT-VALUE}).",
            defaultValue = "2")
    private int everySeconds;

    @Option(names = "--looks", paramLabel = "N", description = "Ends after so many tables (default: goes on).")
    private long polls = Long.MAX_VALUE;

    @Option(names = "--output", paramLabel = "FORMAT", description = "text or json (default: text).")
    private OutputFormat output = OutputFormat.text;

    private final Screen screen;
    private final Ticker ticker = Machine.ticker();

    EdgeTopCommand(Screen screen) {
        this.screen = screen;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (everySeconds < 1 || polls < 1) {
            throw new Failure("--every and --looks begin at 1.");
        }
        Address address = address();
        CountDownLatch never = new CountDownLatch(1);
        GatewaySample earlier = poll(address);
        for (long i = 0; i < polls; i++) {
            never.await(everySeconds, TimeUnit.SECONDS);
            GatewaySample now = poll(address);
            show(now, earlier);
            earlier = now;
        }
        return ExitCode.OK;
    }

    private Address address() {
        try {
            return Address.parse(admin);
        } catch (IllegalArgumentException e) {
            throw new Failure("--admin '" + admin + "' is no address: give HOST:PORT, such as 127.0.0.1:9901.", e);
        }
    }

    private GatewaySample poll(Address address) {
        return HttpJson.get("http://" + address + "/status", ANSWER_MAX)
                .map(status -> GatewaySample.of(status, ticker.nanos()))
                .orElseThrow(() -> new Failure("No gateway answers at " + address + ". Does one run, with admin: \""
                        + address + "\" in its configuration? If it has another port there, say so by --admin."));
    }

    private void show(GatewaySample now, GatewaySample earlier) {
        switch (output) {
            case json -> screen.json(now.json(earlier));
            case text -> {
                screen.say((isWatched() ? CLEAR : "") + now.underWay() + " requests under way"
                        + (now.draining() ? "; the gateway accepts no new connections" : ""));
                screen.say("");
                screen.table(now.routeRows(earlier));
                screen.say("");
                screen.table(now.endpointRows(earlier));
                screen.say("");
            }
        }
    }

    /** Somebody at a terminal sees one table that changes, a file gets them all. */
    private static boolean isWatched() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    }
}
