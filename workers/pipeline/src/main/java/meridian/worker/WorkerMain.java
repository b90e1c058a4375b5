package meridian.worker;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import meridian.base.Bytes;
import meridian.pipeline.Plan;
import meridian.pipeline.WorkerApi;
import meridian.server.PipeRpc;
import meridian.worker.common.NodeClient;
import meridian.worker.common.PipelineException;
import meridian.worker.connect.Sampler;
import meridian.worker.engine.RunningJob;
import meridian.worker.job.Compiler;
import meridian.worker.job.PreviewRows;
import meridian.worker.patch.EmbeddedFlink;
import meridian.worker.patch.FlinkPatches;
import org.apache.flink.client.program.ClusterClient;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.util.function.FunctionWithException;

/** Serves {@link WorkerApi} on its standard input and output, and exits when the node closes them. */
public final class WorkerMain {
    private WorkerMain() {}

    public static void main(String[] arguments) {
        PipeRpc rpc = new PipeRpc(System.out);
        System.setOut(System.err);
        FlinkPatches.check();
        NodeClient node = new NodeClient(rpc);
        Monitor monitor = new Monitor();
        CompletableFuture<Boolean> stop = new CompletableFuture<>();
        CheckpointSchedule schedule = new CheckpointSchedule();
        rpc.handle(WorkerApi.PROGRESS, suspendedUntil -> {
            schedule.suspendUntil(suspendedUntil);
            return monitor.progress();
        });
        rpc.handle(WorkerApi.STOP, stop::complete);
        serve(rpc, WorkerApi.CHECK, WorkerMain::check);
        serve(rpc, WorkerApi.PREVIEW, request -> preview(request, node));
        serve(rpc, WorkerApi.RUN, launch -> {
            connect(launch.environment());
            return new PipelineRun(launch, node, monitor, schedule, stop).run();
        });
        serve(rpc, WorkerApi.CLEAN_UP, launch -> {
            connect(launch.environment());
            PipelineRun.cleanUp(launch, node);
            return true;
        });
        rpc.serve(System.in);
        Runtime.getRuntime().halt(0);
    }

    /** On a platform thread: planning would keep the virtual threads of heartbeats from running. */
    private static <Q, R> void serve(
            PipeRpc rpc, PipeRpc.Method<Q, R> method, FunctionWithException<Q, R, Exception> handler) {
        rpc.handle(method, request -> {
            FutureTask<R> task = new FutureTask<>(() -> handler.apply(request));
            Thread.ofPlatform().name(method.name()).start(task);
            try {
                return task.get();
            } catch (ExecutionException e) {
                throw new ExecutionException(
                        PipelineException.describe(e),
                        PipelineException.causes(e).getLast());
            }
        });
    }

    static Plan check(WorkerApi.Definition definition) {
        FileSystem.initialize(Configuration.fromMap(WorkerApi.Environment.NONE.s3()), null);
        return new Compiler(definition, WorkerApi.Environment.NONE, WorkerApi.Attempt.NONE)
                .compile("check", WorkerApi.Attempt.NONE.folder())
                .plan();
    }

    static WorkerApi.Preview preview(WorkerApi.PreviewRequest request, NodeClient node) throws Exception {
        connect(request.environment());
        CompletableFuture<ClusterClient<?>> cluster = EmbeddedFlink.start(1, _ -> {});
        JobGraph job = new Compiler(request.definition(), request.environment(), WorkerApi.Attempt.NONE)
                .preview(new Sampler(request, node)::sample, request.records());
        RunningJob.submit(cluster.join(), job).awaitSuccess();
        return PreviewRows.take();
    }

    static void connect(WorkerApi.Environment environment) throws IOException, GeneralSecurityException {
        if (!environment.authorities().isEmpty()) {
            trust(environment.authorities());
        }
        FileSystem.initialize(Configuration.fromMap(environment.s3()), null);
    }

    /** Flink's S3 file system uses only the JVM's trust store. */
    private static void trust(String pem) throws IOException, GeneralSecurityException {
        String password = "changeit";
        KeyStore store = KeyStore.getInstance(
                Path.of(System.getProperty("java.home"), "lib", "security", "cacerts")
                        .toFile(),
                password.toCharArray());
        for (Certificate authority : CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(Bytes.utf8(pem).array()))) {
            store.setCertificateEntry("meridian-" + store.size(), authority);
        }
        Path file = Files.createTempFile("trust", ".store");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, password.toCharArray());
        }
        System.setProperty("javax.net.ssl.trustStore", file.toString());
        System.setProperty("javax.net.ssl.trustStorePassword", password);
    }
}
