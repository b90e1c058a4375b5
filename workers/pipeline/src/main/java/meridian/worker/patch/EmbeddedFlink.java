package meridian.worker.patch;

import java.io.IOException;
import java.lang.reflect.Field;
import java.net.ServerSocket;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import meridian.pipeline.WorkerApi;
import meridian.server.PatchedLibrary;
import org.apache.flink.api.common.JobID;
import org.apache.flink.api.common.JobStatus;
import org.apache.flink.api.common.JobSubmissionResult;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.client.program.ClusterClient;
import org.apache.flink.client.program.MiniClusterClient;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.execution.RecoveryClaimMode;
import org.apache.flink.runtime.blob.BlobServer;
import org.apache.flink.runtime.checkpoint.CheckpointRecoveryFactory;
import org.apache.flink.runtime.checkpoint.CheckpointsCleaner;
import org.apache.flink.runtime.checkpoint.CompletedCheckpoint;
import org.apache.flink.runtime.checkpoint.CompletedCheckpointStore;
import org.apache.flink.runtime.checkpoint.StandaloneCheckpointRecoveryFactory;
import org.apache.flink.runtime.checkpoint.StandaloneCompletedCheckpointStore;
import org.apache.flink.runtime.dispatcher.DispatcherGateway;
import org.apache.flink.runtime.dispatcher.DispatcherRestEndpoint;
import org.apache.flink.runtime.dispatcher.SessionDispatcherFactory;
import org.apache.flink.runtime.dispatcher.runner.DefaultDispatcherRunnerFactory;
import org.apache.flink.runtime.entrypoint.component.DefaultDispatcherResourceManagerComponentFactory;
import org.apache.flink.runtime.entrypoint.component.DispatcherResourceManagerComponentFactory;
import org.apache.flink.runtime.highavailability.HighAvailabilityServices;
import org.apache.flink.runtime.highavailability.nonha.embedded.EmbeddedHaServices;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.runtime.resourcemanager.StandaloneResourceManagerFactory;
import org.apache.flink.runtime.rest.RestEndpointFactory;
import org.apache.flink.runtime.rest.RestServerEndpoint;
import org.apache.flink.runtime.rest.handler.RestHandlerConfiguration;
import org.apache.flink.runtime.rest.handler.RestHandlerSpecification;
import org.apache.flink.runtime.state.SharedStateRegistryFactory;
import org.apache.flink.shaded.netty4.io.netty.channel.Channel;
import org.apache.flink.shaded.netty4.io.netty.channel.ChannelInboundHandler;
import org.apache.flink.streaming.api.graph.ExecutionPlan;
import org.apache.flink.util.function.FunctionUtils;
import org.jspecify.annotations.Nullable;

/** A Flink cluster within the worker. It closes its two ports, through which any local process could submit jobs or read and store files. */
@SuppressWarnings("try") // Flink declares that closing can be interrupted.
public final class EmbeddedFlink extends MiniCluster {
    private static final Map<String, String> SETTINGS = Map.of(
            "rest.bind-port",
            "0",
            "rest.bind-address",
            "127.0.0.1",
            "jobmanager.bind-host",
            "127.0.0.1",
            "taskmanager.bind-host",
            "127.0.0.1",
            // Larger job descriptions would pass through the blob server's port.
            "blob.offload.minsize",
            Integer.toString(Integer.MAX_VALUE),
            "taskmanager.memory.managed.size",
            WorkerApi.managedBytes(Runtime.getRuntime().maxMemory()) + " b",
            "taskmanager.network.sort-shuffle.min-buffers",
            "64",
            "classloader.resolve-order",
            "parent-first",
            // Heartbeats carry the counters.
            "heartbeat.interval",
            "1 s");

    private static final Field REST_CHANNEL = PatchedLibrary.field(RestServerEndpoint.class, "serverChannel");
    private static final Field BLOB_SOCKET = PatchedLibrary.field(BlobServer.class, "serverSocket");
    private static final Field BLOB_SHUTDOWN = PatchedLibrary.field(BlobServer.class, "shutdownRequested");

    private final Consumer<String> onCheckpoint;

    private EmbeddedFlink(int slots, Consumer<String> onCheckpoint) {
        super(new MiniClusterConfiguration.Builder()
                .setConfiguration(Configuration.fromMap(SETTINGS))
                .setNumSlotsPerTaskManager(slots)
                .build());
        this.onCheckpoint = onCheckpoint;
    }

    /** @param onCheckpoint gets each checkpoint's location. Sinks commit, and the previous checkpoint is deleted, after it returns */
    public static CompletableFuture<ClusterClient<?>> start(int slots, Consumer<String> onCheckpoint) {
        return CompletableFuture.supplyAsync(
                FunctionUtils.uncheckedSupplier(() -> {
                    EmbeddedFlink flink = new EmbeddedFlink(slots, onCheckpoint);
                    flink.start();
                    return new MiniClusterClient(flink.getConfiguration(), flink);
                }),
                task -> Thread.ofPlatform().name("flink-start").start(task));
    }

    @Override
    protected HighAvailabilityServices createHighAvailabilityServices(Configuration settings, Executor executor) {
        return new EmbeddedHaServices(executor) {
            @Override
            public CheckpointRecoveryFactory getCheckpointRecoveryFactory() {
                return new StandaloneCheckpointRecoveryFactory() {
                    @Override
                    public CompletedCheckpointStore createRecoveredCompletedCheckpointStore(
                            JobID job,
                            int retained,
                            SharedStateRegistryFactory registries,
                            Executor io,
                            RecoveryClaimMode mode) {
                        return new CheckpointStore(retained, registries, io, mode);
                    }
                };
            }
        };
    }

    private final class CheckpointStore extends StandaloneCompletedCheckpointStore {
        CheckpointStore(int retained, SharedStateRegistryFactory registries, Executor io, RecoveryClaimMode mode) {
            super(retained, registries, io, mode);
        }

        @Override
        public @Nullable CompletedCheckpoint addCheckpointAndSubsumeOldestOne(
                CompletedCheckpoint checkpoint, CheckpointsCleaner cleaner, Runnable afterCleanup) throws Exception {
            // The restored checkpoint is added as a savepoint.
            if (!checkpoint.getProperties().isSavepoint()) {
                onCheckpoint.accept(checkpoint.getExternalPointer());
            }
            return super.addCheckpointAndSubsumeOldestOne(checkpoint, cleaner, afterCleanup);
        }

        /** A finished job keeps its checkpoint too: the worker may die before the node has recorded that it finished. */
        @Override
        public void shutdown(JobStatus status, CheckpointsCleaner cleaner) throws Exception {
            super.shutdown(JobStatus.CANCELED, cleaner);
        }
    }

    @Override
    protected DispatcherResourceManagerComponentFactory createDispatcherResourceManagerComponentFactory() {
        RestEndpointFactory<DispatcherGateway> withoutHandlers =
                (settings, dispatchers, resourceManagers, blobs, executor, metrics, election, onFatalError) -> {
                    closeBlobPort((BlobServer) blobs);
                    RestHandlerConfiguration rest = RestHandlerConfiguration.fromConfiguration(settings);
                    return new DispatcherRestEndpoint(
                            dispatchers,
                            settings,
                            rest,
                            resourceManagers,
                            blobs,
                            executor,
                            metrics,
                            election,
                            RestEndpointFactory.createExecutionGraphCache(rest),
                            onFatalError) {
                        @Override
                        protected List<Tuple2<RestHandlerSpecification, ChannelInboundHandler>> initializeHandlers(
                                CompletableFuture<String> address) {
                            return new ArrayList<>();
                        }

                        @Override
                        public void startInternal() throws Exception {
                            closeRestPort(this);
                            super.startInternal();
                        }
                    };
                };
        return new DefaultDispatcherResourceManagerComponentFactory(
                DefaultDispatcherRunnerFactory.createSessionRunner(SessionDispatcherFactory.INSTANCE),
                StandaloneResourceManagerFactory.getInstance(),
                withoutHandlers);
    }

    private static void closeRestPort(RestServerEndpoint rest) throws InterruptedException {
        Channel port = PatchedLibrary.read(REST_CHANNEL, rest);
        port.close().sync();
    }

    /** The server's thread would delete the storage if it did not find a request to shut down. */
    private static void closeBlobPort(BlobServer blobs) throws IOException, InterruptedException {
        AtomicBoolean isShuttingDown = PatchedLibrary.read(BLOB_SHUTDOWN, blobs);
        ServerSocket socket = PatchedLibrary.read(BLOB_SOCKET, blobs);
        isShuttingDown.set(true);
        socket.close();
        blobs.join();
        isShuttingDown.set(false);
    }

    /** The job's jars are loaded from where they are. Flink would upload them to the blob server. */
    @Override
    public CompletableFuture<JobSubmissionResult> submitJob(ExecutionPlan plan) {
        List<URL> urls = new ArrayList<>(plan.getClasspaths());
        plan.getUserJars()
                .forEach(FunctionUtils.uncheckedConsumer(
                        jar -> urls.add(jar.toUri().toURL())));
        plan.getUserJars().clear();
        ((JobGraph) plan).setClasspaths(urls);
        return super.submitJob(plan);
    }
}
