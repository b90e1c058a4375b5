package meridian.etcd.service;

import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import meridian.base.SerialTask;
import meridian.etcd.AuthInterceptor;
import meridian.etcd.EtcdConfig;
import meridian.etcd.EtcdErrors;
import meridian.etcd.EtcdLimits;
import meridian.etcd.RequestListener;
import meridian.etcd.ServiceBuilder;
import meridian.server.EventLoops;

/**
 * etcd's Watch service: the state shared by all streams.
 *
 * @param blocking takes one task for each stream at a time
 */
public record WatchService(
        AuthInterceptor interceptor,
        WatchReplies replies,
        EtcdConfig config,
        OpenStreams streams,
        EventLoops loops,
        Executor blocking) {
    public ServerServiceDefinition definition() {
        return new ServiceBuilder(WatchGrpc.SERVICE_NAME, interceptor)
                .add(WatchGrpc.getWatchMethod(), this::open)
                .build();
    }

    private RequestListener<WatchRequest> open(ServerCall<?, WatchResponse> call, Metadata headers) {
        WatchStream stream = new WatchStream(call, LeaderWatch.isDemandedBy(headers), this);
        if (streams.admit(stream)) {
            interceptor.admitUpToDate(call, headers).whenComplete(stream::begin);
        } else {
            stream.end(EtcdErrors.TOO_MANY_REQUESTS);
        }
        return stream;
    }

    EtcdLimits limits() {
        return config.limits();
    }

    SerialTask turns(SerialTask.Turn turn) {
        return new SerialTask(turn, loops.current(), blocking);
    }

    Future<?> everyProgressInterval(Runnable task) {
        long nanos = config.times().progressInterval().toNanos();
        return loops.current().scheduleAtFixedRate(task, nanos, nanos, TimeUnit.NANOSECONDS);
    }
}
