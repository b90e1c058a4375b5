package meridian.time;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import meridian.base.Clock;
import meridian.base.Disk;
import meridian.base.Environment;
import meridian.base.NodeId;
import meridian.base.Ticker;
import meridian.command.CommandEntry;
import meridian.command.HelpTopic;
import meridian.component.Chart;
import meridian.component.Component;
import meridian.component.ComponentStatus;
import meridian.component.ConsolePage;
import meridian.component.Meters;
import meridian.component.NodeContext;
import meridian.component.RunningComponent;
import meridian.server.AdminHandler;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;
import meridian.server.config.Fields;
import meridian.server.config.Kinds;
import meridian.time.command.TimeCommand;
import meridian.time.command.TimeCommands;
import meridian.time.ntp.SharedKeys;
import meridian.time.nts.Authorities;
import meridian.time.nts.Secrets;

/** Time synchronisation with error bounds. Provides the node's clock. */
public final class TimeComponent implements Component<TimeComponent.Config> {
    /**
     * @param keyFile the symmetric keys shared with servers and clients
     * @param authorities the CA certificates for NTS servers
     */
    public record Config(TimeConfig time, Optional<Path> keyFile, Optional<Path> authorities) {}

    @Override
    public String name() {
        return "time";
    }

    @Override
    public String meaning() {
        return "Time synchronisation.";
    }

    @Override
    public boolean isPreview() {
        return true;
    }

    @Override
    public Config configure(Fields fields) {
        TimeConfig time = TimeConfig.read(fields);
        Optional<Path> keyFile = fields.value(
                "key-file",
                Kinds.FILE.orNothing(),
                "",
                "Symmetric keys shared with servers and clients, in chrony's format such as `7 AES128 HEX:…`. Only the node's user should be able to read it.");
        Optional<Path> authorities = fields.value(
                "nts-authorities",
                Kinds.FILE.orNothing(),
                "",
                "CA certificates (PEM) for NTS servers. Empty: Java's default trust store.");
        return new Config(time, keyFile.map(fields.folder()::resolve), authorities.map(fields.folder()::resolve));
    }

    /** The timestamps of log and store depend on this clock. */
    @Override
    public boolean startsBeforeStore() {
        return true;
    }

    @Override
    public RunningComponent start(Config config, NodeContext node) {
        Environment machine = node.environment();
        Timekeeper time = open(config, machine);
        // The members are known only once the store has started.
        Predicate<NodeId> isMember =
                peer -> !node.isStoreOpen() || node.cluster().isMember(peer);
        PeerClocks peers = PeerClocks.compare(node.links(), isMember, time, machine.clock(), machine.ticker());
        node.services().offer(Clock.class, time.clock());
        TimeMetrics.bind(node.metrics(), time);
        return new Running(
                time,
                peers,
                node.links().self(),
                machine.ticker(),
                machine.ticker().nanos());
    }

    private static Timekeeper open(Config config, Environment machine) {
        Secrets secrets = secrets(config, machine.disk());
        try {
            return Timekeeper.open(config.time, secrets, machine.clock(), machine.ticker(), machine.randomness());
        } catch (IllegalArgumentException e) {
            throw new Refusal(REFUSED, e.getMessage() + ". Correct the configuration.", e);
        } catch (UncheckedIOException e) {
            throw new Refusal(REFUSED, String.valueOf(e.getMessage()), e);
        }
    }

    private static Secrets secrets(Config config, Disk disk) {
        SharedKeys keys = config.keyFile
                .map(file -> Refusal.unlessReadable("time.key-file", file, disk, TimeComponent::keys))
                .orElse(SharedKeys.none());
        Authorities authorities = config.authorities
                .map(file -> Refusal.unlessReadable("time.nts-authorities", file, disk, Authorities::of))
                .orElseGet(Authorities::known);
        return new Secrets(keys, authorities);
    }

    private static SharedKeys keys(byte[] file) {
        return SharedKeys.parse(new String(file, StandardCharsets.US_ASCII));
    }

    @Override
    public Optional<ConsolePage> page() {
        return Optional.of(new ConsolePage("time", "Time", List.of(), TimeDetails.class, TimeOverview::headline));
    }

    @Override
    public List<Chart> charts() {
        return List.of(Chart.gauge(
                "clockBound",
                "Clock bound",
                "ms",
                Meters.of("meridian.time.bound.seconds"),
                TimeOverview.MILLIS_PER_SECOND));
    }

    @Override
    public List<CommandEntry> commands() {
        return TimeCommands.all();
    }

    @Override
    public HelpTopic helpTopic() {
        return HelpTopic.CLUSTER;
    }

    private record Running(Timekeeper time, PeerClocks peers, NodeId node, Ticker ticker, long startNanos)
            implements RunningComponent {
        /** The first responses of the time servers take a while. */
        private static final Duration START = Duration.ofSeconds(30);

        @Override
        public Optional<ComponentStatus> status() {
            TimeStatus now = time.status();
            TimeDetails details = TimeDetails.of(now);
            return Optional.of(new ComponentStatus(
                    ComponentStatus.State.READY,
                    TimeCommand.summary(details),
                    TimeOverview.problems(
                            node, details, ticker.since(startNanos).compareTo(START) < 0),
                    Json.tree(details)));
        }

        @Override
        public Map<String, AdminHandler> pages() {
            return Map.of(
                    "GET /history",
                    AdminHandler.of(() -> AdminResponse.json(AdminResponse.OK, TimeDetails.of(time.history()))));
        }

        @Override
        public void close() {
            peers.close();
            time.close();
        }
    }
}
