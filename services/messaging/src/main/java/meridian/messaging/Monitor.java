package meridian.messaging;

import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import meridian.access.Authorizer;
import meridian.access.Permission;
import meridian.api.Request;
import meridian.cluster.Rpc;
import meridian.cluster.Site;
import meridian.messaging.protocol.ClientStatus;
import meridian.messaging.protocol.Rights;
import meridian.messaging.protocol.Server;
import meridian.messaging.route.Broker;
import meridian.messaging.route.Interest;
import meridian.messaging.route.Stats;
import meridian.messaging.route.Stats.Total;
import meridian.messaging.route.Subject;
import meridian.server.MetricSource;
import meridian.server.config.Kind;

/** The metrics of this node, and {@code meridian message top}. */
final class Monitor {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int ROWS_MAX = 20;

    private final Broker broker;
    private final Server server;
    private final Rpc<String, MessagingApi.NodeStatus> statuses;
    private Sample previous;
    private Sample last;

    private record Sample(long nanos, long received, long delivered) {}

    Monitor(Broker broker, Server server) {
        this.broker = broker;
        this.server = server;
        this.last = new Sample(broker.node().environment().ticker().nanos(), 0, 0);
        this.previous = last;
        this.statuses = broker.node()
                .cluster()
                .rpc(
                        Rpc.Spec.bulk("messaging-status", String.class, MessagingApi.NodeStatus.class),
                        user -> broker.flow().call(() -> status(user)).join());
        MetricSource<Stats> metrics = broker.node()
                .metrics()
                .observe(broker::stats)
                .gauge("meridian.messaging.connections", "NATS clients of this node", _ -> server.connections())
                .gauge(
                        "meridian.messaging.subscriptions",
                        "Subscriptions on this node",
                        _ -> broker.router().subscriptions())
                .gauge(
                        "meridian.messaging.subscription.memory.ratio",
                        "The used share of the memory for subscriptions",
                        _ -> broker.router().usedShare());
        for (Total total : Total.values()) {
            metrics.counter("meridian.messaging." + Kind.written(total).replace('-', '.'), total.help, stats ->
                    (double) stats.get(total));
        }
    }

    /** Called once a second. */
    void sample() {
        previous = last;
        last = new Sample(
                broker.node().environment().ticker().nanos(),
                broker.stats().get(Total.RECEIVED),
                broker.stats().get(Total.DELIVERED));
    }

    MessagingApi.NodeStatus[] top(Request request) {
        request.require(
                "",
                Optional.of("Permission denied: a role must grant a permission `--on subject`.")
                        .filter(_ -> !request.user().hasAny(Rights.KIND)));
        return statuses.callAll(request.owner(), TIMEOUT).join().values().toArray(MessagingApi.NodeStatus[]::new);
    }

    private MessagingApi.NodeStatus status(String user) {
        Authorizer authorizer = broker.node().access().authorizer(Request.callerOf(user));
        double seconds = Math.max(1, last.nanos - previous.nanos) / 1e9;
        Site self = broker.node().cluster().self();
        return new MessagingApi.NodeStatus(
                self.node().name(),
                self.region(),
                new MessagingApi.Load(
                        server.connections(),
                        broker.router().subscriptions(),
                        Math.round((last.received - previous.received) / seconds),
                        Math.round((last.delivered - previous.delivered) / seconds),
                        broker.stats().get(Total.SLOW_CONSUMERS),
                        broker.stats().get(Total.DROPPED)),
                server.clients()
                        .filter(each -> authorizer.isUnlimited() || each.user().equals(user))
                        .sorted(Comparator.comparingLong(ClientStatus::pendingBytes)
                                .thenComparingLong(each -> each.published() + each.delivered())
                                .reversed())
                        .limit(ROWS_MAX)
                        .toList(),
                broker.router().interests().entrySet().stream()
                        .collect(Collectors.toMap(
                                each -> new Interest(
                                        each.getKey().pattern(), each.getKey().queue(), ""),
                                Map.Entry::getValue,
                                Integer::sum))
                        .entrySet()
                        .stream()
                        .sorted(Map.Entry.<Interest, Integer>comparingByValue().reversed())
                        .filter(each -> isShown(each.getKey().pattern(), authorizer))
                        .limit(ROWS_MAX)
                        .map(each -> new MessagingApi.Subscribed(
                                each.getKey().pattern().toString(),
                                each.getKey().queue(),
                                each.getValue()))
                        .toList());
    }

    private static boolean isShown(Subject pattern, Authorizer user) {
        return !pattern.text().startsWith(Subject.INBOX)
                && user.use(
                                Rights.KIND,
                                Permission.Action.READ,
                                Rights.needed(Permission.Action.READ, pattern).range())
                        .isEmpty();
    }
}
