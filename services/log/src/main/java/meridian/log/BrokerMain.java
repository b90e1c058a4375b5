package meridian.log;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import meridian.access.AuditEntry;
import meridian.access.Permission;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.component.Grant;
import meridian.log.delay.DelayRelay;
import meridian.log.security.Decisions;
import meridian.log.security.NodeHooks;
import meridian.server.TlsFiles;
import org.jspecify.annotations.Nullable;

/** The main class of Kafka's process: the broker and the delay relay. {@link BrokerProcess} controls it over its pipes. */
public final class BrokerMain {
    static final String FORMAT = "format";
    static final String START = "start";
    static final String POLL = "poll";
    static final String LOAD = "load";
    static final String CLOSE = "close";

    /** Kafka has thousands of metrics to go through. */
    private static final Duration RELAY_CHECK_INTERVAL = Duration.ofSeconds(5);

    private final LineCalls node;
    private final CountDownLatch closing = new CountDownLatch(1);
    private volatile @Nullable Broker broker;
    private volatile @Nullable DelayRelay relay;

    /** From this machine's clock to the node's, which follows the cluster. */
    private volatile long clockOffsetMillis;

    private BrokerMain(PrintStream out) {
        this.node = new LineCalls(out, this::answer);
    }

    /**
     * What the process is started with.
     *
     * @param brokers the {@link BrokerMap} as JSON
     * @param client settings for a client of this broker that may do everything
     */
    record Launch(
            String node,
            String brokers,
            Map<String, String> settings,
            Map<String, Object> client,
            @Nullable Tls clientTls,
            @Nullable Tls nodeTls) {}

    /** {@link TlsFiles} as JSON has them. */
    record Tls(String certificate, String key, @Nullable String authorities) {
        static @Nullable Tls of(Optional<TlsFiles> files) {
            return files.map(each -> new Tls(
                            each.certificate().toString(),
                            each.key().toString(),
                            each.authorities().map(Path::toString).orElse(null)))
                    .orElse(null);
        }

        private static Optional<TlsFiles> files(@Nullable Tls tls) {
            return Optional.ofNullable(tls)
                    .map(each -> new TlsFiles(
                            Path.of(each.certificate),
                            Path.of(each.key),
                            Optional.ofNullable(each.authorities).map(Path::of)));
        }
    }

    public static void main(String... arguments) {
        PrintStream out = System.out;
        // Whatever a library prints must not get between the answers.
        System.setOut(System.err);
        BrokerMain main = new BrokerMain(out);
        // A signal to the process group, as from Ctrl-C or systemd, arrives before the node asks it to close.
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(main::close));
        main.node.run(System.in);
        Runtime.getRuntime().halt(0);
    }

    private Object answer(String question, JsonNode about) throws Exception {
        return switch (question) {
            case FORMAT -> format(LineCalls.read(about, Launch.class));
            case START -> start(LineCalls.read(about, Launch.class));
            case POLL -> setTime(about.asLong());
            case LOAD -> Optional.ofNullable(broker).map(Broker::load).orElse(Broker.Load.UNKNOWN);
            case CLOSE -> close();
            default -> throw new IllegalArgumentException("unknown: " + question);
        };
    }

    private String setTime(long unixMillis) {
        clockOffsetMillis = unixMillis - Machine.clock().unixMillis();
        return "";
    }

    private static String format(Launch launch) {
        BrokerMap brokers = BrokerMap.parse(launch.brokers);
        Broker.format(launch.settings, brokers, brokers.of(launch.node));
        return "";
    }

    private String start(Launch launch) {
        new NodeHooks(
                        new AskedDecisions(node),
                        Machine.ticker(),
                        Machine.disk(),
                        Tls.files(launch.clientTls),
                        Tls.files(launch.nodeTls))
                .install();
        Broker started = Broker.start(launch.settings);
        broker = started;
        Thread.ofPlatform().daemon().name("broker-watch").start(() -> watch(started, launch));
        return "";
    }

    /** Starts the delay relay when it is needed, and ends the process if the broker shuts itself down. */
    private void watch(Broker started, Launch launch) {
        try {
            do {
                if (!started.isRunning() && closing.getCount() > 0) {
                    System.err.println("The broker has shut itself down.");
                    Runtime.getRuntime().halt(1);
                }
                if (relay == null && started.load().delayed()) {
                    relay = DelayRelay.start(
                            launch.client, launch.node, () -> Machine.clock().unixMillis() + clockOffsetMillis);
                }
            } while (!closing.await(RELAY_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized String close() {
        closing.countDown();
        Optional.ofNullable(relay).ifPresent(DelayRelay::close);
        Optional.ofNullable(broker).ifPresent(Broker::close);
        return "";
    }

    /** What the node decides. */
    record AskedDecisions(LineCalls node) implements Decisions {
        static final String IS_USER = "is-user";
        static final String MAY = "may";
        static final String REFUSED = "refused";
        static final String GRANTS = "grants";
        private static final Duration PATIENCE = Duration.ofSeconds(5);

        record Login(String name, String secret) {}

        record Wish(Who who, String kind, Permission.Action action, String name) {}

        /** @param kind empty for everything */
        record Granted(String user, String kind, Permission.Action action, String name, String end) {
            static Granted of(Grant grant) {
                return grant.permission()
                        .map(permission -> new Granted(
                                grant.user(),
                                permission.kind(),
                                permission.action(),
                                HexFormat.of().formatHex(permission.name().array()),
                                HexFormat.of().formatHex(permission.end().array())))
                        .orElseGet(() -> new Granted(grant.user(), "", Permission.Action.ADMIN, "", ""));
            }

            private static Bytes bytes(String hex) {
                return Bytes.wrap(HexFormat.of().parseHex(hex));
            }

            private Grant grant() {
                return new Grant(
                        user,
                        kind.isEmpty()
                                ? Optional.empty()
                                : Optional.of(new Permission(kind, action, bytes(name), bytes(end))));
            }
        }

        /** The node's half. */
        static Object answer(Decisions decisions, String question, JsonNode about) {
            return switch (question) {
                case IS_USER -> {
                    Login login = LineCalls.read(about, Login.class);
                    yield decisions.isUser(login.name, login.secret);
                }
                case MAY -> {
                    Wish wish = LineCalls.read(about, Wish.class);
                    yield decisions.may(wish.who, wish.kind, wish.action, wish.name).stream()
                            .toList();
                }
                case REFUSED -> {
                    decisions.refused(LineCalls.read(about, AuditEntry.class));
                    yield "";
                }
                case GRANTS -> decisions.grants().stream().map(Granted::of).toList();
                default -> throw new IllegalArgumentException("unknown: " + question);
            };
        }

        private Optional<JsonNode> ask(String question, Object about) {
            try {
                return Optional.of(node.ask(question, about).get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return Optional.empty();
            } catch (ExecutionException | TimeoutException _) {
                return Optional.empty();
            }
        }

        @Override
        public boolean isUser(String name, String secret) {
            return ask(IS_USER, new Login(name, secret))
                    .filter(JsonNode::asBoolean)
                    .isPresent();
        }

        @Override
        public Optional<Boolean> may(Who who, String kind, Permission.Action action, String name) {
            return ask(MAY, new Wish(who, kind, action, name))
                    .filter(answer -> !answer.isEmpty())
                    .map(answer -> answer.path(0).asBoolean());
        }

        @Override
        public void refused(AuditEntry entry) {
            node.ask(REFUSED, entry);
        }

        @Override
        public List<Grant> grants() {
            return ask(GRANTS, "").stream()
                    .flatMap(all -> Arrays.stream(LineCalls.read(all, Granted[].class)))
                    .map(Granted::grant)
                    .toList();
        }
    }
}
