package meridian.etcd;

import io.grpc.Metadata;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import meridian.raft.Replicator;
import meridian.server.trace.Tracer;

/**
 * A span for each call. Writes share their entries and fsyncs, so a write's child spans are this node's log activity
 * while it waited.
 *
 * @param log of the group that a call with these headers is for
 */
record TracedCalls(Tracer tracer, Function<Metadata, Replicator.Load> log, RequestObserver next)
        implements RequestObserver {
    private static final Metadata.Key<String> PARENT =
            Metadata.Key.of(Tracer.TRACEPARENT, Metadata.ASCII_STRING_MARSHALLER);
    private static final Pattern WRITES = Pattern.compile(".*/(Put|DeleteRange|Txn|Compact|LeaseGrant|LeaseRevoke)");

    @Override
    public RequestObserver.Call began(String method) {
        return began(method, new Metadata());
    }

    @Override
    public RequestObserver.Call began(String method, Metadata headers) {
        RequestObserver.Call call = next.began(method);
        Tracer.Span span = tracer.begin(method, headers.get(PARENT));
        if (!span.isSampled()) {
            return call;
        }
        Optional<Replicator.Load> steps = Optional.of(headers)
                .filter(_ -> WRITES.matcher(method).matches())
                .map(log);
        return code -> {
            steps.ifPresent(load -> {
                span.addSteps("log fsync", load.fsyncs());
                span.addSteps("apply", load.applies());
            });
            span.with("rpc.system.name", "grpc")
                    .with("rpc.response.status_code", code)
                    .end(!code.equals("OK"));
            call.ended(code);
        };
    }

    @Override
    public String metrics() {
        return next.metrics();
    }
}
