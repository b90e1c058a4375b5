package meridian.bench.edge;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.Traffic;
import meridian.bench.Workload;
import meridian.bench.report.Measure;

/**
 * Requests of one kind through a gateway, sent by h2load.
 *
 * @param rate requests per second of all clients together; zero for unlimited
 */
record HttpWorkload(Measure measure, Kind kind, double rate, H2load.Tool tool) implements Workload {
    /** Longer than any measurement. */
    private static final Duration LENGTH_MAX = Duration.ofMinutes(10);

    /** The clients start staggered, or they would send in lockstep. */
    private static final String BETWEEN_CLIENTS = "7ms";

    private static final int REQUESTS_BEFORE_GOING = 10;

    enum Kind {
        KEEP_ALIVE(ListenerKind.PLAIN, Origin.SMALL, 64),
        TLS(ListenerKind.SAFE, Origin.SMALL, 64),
        /** Each client reconnects after a few requests. */
        RECONNECT(ListenerKind.PLAIN, Origin.SMALL, 0),
        HTTP2(ListenerKind.HTTP2, Origin.SMALL, 8),
        GRPC(ListenerKind.HTTP2, Origin.METHOD, 8),
        STREAM(ListenerKind.PLAIN, Origin.LARGE, 16);

        private static final String STREAMS = "--max-concurrent-streams=100";

        private final ListenerKind door;
        private final String path;
        private final int clients;

        Kind(ListenerKind door, String path, int clients) {
            this.door = door;
            this.path = path;
            this.clients = clients;
        }

        ListenerKind door() {
            return door;
        }

        private List<String> options() {
            return switch (this) {
                case KEEP_ALIVE, TLS, RECONNECT, STREAM -> List.of("--h1");
                case HTTP2 -> List.of(STREAMS);
                case GRPC -> List.of(STREAMS, "--header=content-type: application/grpc", "--header=te: trailers");
            };
        }
    }

    @Override
    public Traffic begin(List<Address> endpoints, Ticker ticker) {
        List<String> options = new ArrayList<>(kind.options());
        options.addAll(pace());
        if (kind == Kind.GRPC) {
            options.add("--data=" + tool.file("message", Origin.FRAME));
        }
        options.add(kind.door.url(endpoints.getFirst()) + kind.path);
        return tool.begin(measure.name(), options);
    }

    private List<String> pace() {
        if (rate == 0) {
            return List.of("--clients=" + kind.clients, "--duration=" + LENGTH_MAX.toSeconds());
        }
        long requests = Math.round(rate * LENGTH_MAX.toSeconds());
        if (kind == Kind.RECONNECT) {
            long between = Math.max(1, Math.round(1000 * REQUESTS_BEFORE_GOING / rate));
            return List.of(
                    "--clients=" + requests / REQUESTS_BEFORE_GOING,
                    "--requests=" + requests / REQUESTS_BEFORE_GOING * REQUESTS_BEFORE_GOING,
                    "--rate=1",
                    "--rate-period=" + between + "ms");
        }
        return List.of(
                "--clients=" + kind.clients,
                "--requests=" + requests / kind.clients * kind.clients,
                "--rate=1",
                "--rate-period=" + BETWEEN_CLIENTS,
                "--rps=" + String.format(Locale.ROOT, "%.4f", rate / kind.clients));
    }
}
