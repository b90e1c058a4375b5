package meridian.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import meridian.command.ClusterCommand;
import meridian.command.ExitCode;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.Text;
import meridian.server.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Watches keys for changes until interrupted.",
        footer = {
            "",
            "Examples:",
            "  meridian kv watch greeting",
            "  meridian kv watch users/ --prefix --prev-kv",
            "  meridian kv watch users/ --prefix --events 1      exit after one change"
        })
final class WatchCommand extends ClusterCommand implements Callable<Integer> {
    /** In etcd's protocol, a watch whose history has been compacted ends with one of these reasons. */
    private static final Set<String> COMPACTED = Set.of("", "etcdserver: mvcc: required revision has been compacted");

    @Mixin
    private KeySelection selection = new KeySelection();

    @Option(names = "--rev", paramLabel = "REVISION", description = "Start revision (default: now).")
    private long revision;

    @Option(names = "--prev-kv", description = "Show the previous key-value pair of each change.")
    private boolean previous;

    @Option(names = "--events", paramLabel = "N", description = "Exit after this many events.")
    private long eventsMax = Long.MAX_VALUE;

    @Mixin
    private final Output output = new Output(screen);

    @Override
    public Integer call() {
        return remote.with(session -> {
            Follower follower = new Follower();
            StreamObserver<WatchRequest> requests =
                    WatchGrpc.newStub(session.channel()).watch(follower);
            requests.onNext(request());
            return follower.await();
        });
    }

    private WatchRequest request() {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(selection.start())
                        .setRangeEnd(selection.end())
                        .setStartRevision(revision)
                        .setPrevKv(previous))
                .build();
    }

    private void show(Event event) {
        output.next(() -> json(event), () -> {
            screen.print(event.getType().name());
            if (event.hasPrevKv()) {
                screen.print(event.getPrevKv().getKey().toStringUtf8());
                screen.print(event.getPrevKv().getValue().toStringUtf8());
            }
            screen.print(event.getKv().getKey().toStringUtf8());
            screen.print(event.getKv().getValue().toStringUtf8());
        });
    }

    private static ObjectNode json(Event event) {
        ObjectNode json = Json.object();
        json.put("type", event.getType().name());
        json.set("kv", Text.json(event.getKv()));
        if (event.hasPrevKv()) {
            json.set("previous", Text.json(event.getPrevKv()));
        }
        return json;
    }

    /** Prints events until the limit is reached or the stream closes. */
    private final class Follower implements StreamObserver<WatchResponse> {
        private final CompletableFuture<Integer> end = new CompletableFuture<>();
        private long seen;

        @Override
        public void onNext(WatchResponse response) {
            if (response.getCanceled()) {
                end.completeExceptionally(new Failure(reason(response)));
                return;
            }
            for (Event event : response.getEventsList()) {
                if (seen < eventsMax) {
                    show(event);
                    seen++;
                }
            }
            if (seen >= eventsMax) {
                end.complete(ExitCode.OK);
            }
        }

        private String reason(WatchResponse response) {
            return response.getCompactRevision() > 0 && COMPACTED.contains(response.getCancelReason())
                    ? "The history before revision " + response.getCompactRevision()
                            + " has been compacted: start there."
                    : "The node canceled the watch: " + response.getCancelReason();
        }

        @Override
        public void onError(Throwable error) {
            end.completeExceptionally(error);
        }

        @Override
        public void onCompleted() {
            end.complete(ExitCode.OK);
        }

        int await() {
            try {
                return end.get();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return ExitCode.OK;
            } catch (ExecutionException e) {
                if (e.getCause() instanceof RuntimeException reason) {
                    throw reason;
                }
                throw new Failure("The watch ended: " + e.getMessage(), e);
            }
        }
    }
}
