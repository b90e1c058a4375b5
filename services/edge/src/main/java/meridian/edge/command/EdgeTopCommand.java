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
import meridian.command.BaseCommand;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.HttpJson;
import meridian.command.Output;
import meridian.command.PasswordSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Shows live traffic of a local gateway, by route and by endpoint.",
        footer = {
            "",
            "All metrics cover the last polling interval. The gateway needs an admin listener, such as",
            "admin: \"127.0.0.1:9901\" in its configuration.",
            "",
            "Examples:",
            "  meridian edge top",
            "  meridian edge top --every 10 --count 6 --output json"
        })
final class EdgeTopCommand extends BaseCommand implements Callable<Integer> {
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(5);
    private static final String CLEAR = "\033[H\033[2J";

    @Option(
            names = "--admin",
            paramLabel = "HOST:PORT",
            description = "The gateway's admin address (default: ${DEFAULT-VALUE}).",
            defaultValue = "127.0.0.1:9901")
    private String admin = "";

    @Option(
            names = "--every",
            paramLabel = "SECONDS",
            description = "The polling interval (default: ${DEFAULT-VALUE}).",
            defaultValue = "2")
    private int everySeconds;

    @Option(
            names = {"--count", "--looks"},
            paramLabel = "N",
            description = "Exit after this many polls (default: never).")
    private long polls = Long.MAX_VALUE;

    @Mixin
    private final Output output = new Output(screen);

    private final Ticker ticker = Machine.ticker();

    @Override
    public Integer call() throws InterruptedException {
        if (everySeconds < 1 || polls < 1) {
            throw new Failure("--every and --count must be at least 1.");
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
            throw new Failure("--admin '" + admin + "' is not an address: use HOST:PORT, such as 127.0.0.1:9901.", e);
        }
    }

    private GatewaySample poll(Address address) {
        return HttpJson.getAs(context.passwords().token(), "http://" + address + "/status", RESPONSE_MAX)
                .map(status -> GatewaySample.of(status, ticker.nanos()))
                .orElseThrow(() ->
                        new Failure("No gateway responds at " + address + ". Does one run, with admin: \"" + address
                                + "\" in its configuration? If it uses another port, pass --admin; if it needs a token, set "
                                + PasswordSource.TOKEN + "."));
    }

    private void show(GatewaySample now, GatewaySample earlier) {
        output.print(() -> now.json(earlier), () -> {
            screen.print((isWatched() ? CLEAR : "") + now.underWay() + " requests in flight"
                    + (now.draining() ? "; the gateway accepts no new connections" : ""));
            screen.print("");
            screen.table(now.routeRows(earlier));
            screen.print("");
            if (!now.caches().isEmpty()) {
                screen.table(now.cacheRows(earlier));
                screen.print("");
            }
            screen.table(now.endpointRows(earlier));
            screen.print("");
        });
    }

    /** A terminal shows one updating table; a file gets all of them. */
    private static boolean isWatched() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent();
    }
}
