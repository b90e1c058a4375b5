package meridian.worker;

import static meridian.server.Refusal.Code.REFUSED;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import meridian.pipeline.Plan;
import meridian.pipeline.WorkerApi;
import meridian.server.PipeRpc;
import meridian.server.Refusal;
import meridian.server.config.InvalidConfigException;
import meridian.worker.common.NodeClient;
import meridian.worker.common.PipelineException;
import meridian.worker.connect.Sampler;
import meridian.worker.engine.RunningJob;
import meridian.worker.job.Compiler;
import meridian.worker.job.PreviewRows;
import meridian.worker.patch.EmbeddedFlink;
import meridian.worker.patch.FlinkPatches;
import meridian.worker.storage.Storage;
import org.apache.flink.client.program.ClusterClient;
import org.apache.flink.runtime.jobgraph.JobGraph;
import org.apache.flink.util.function.FunctionWithException;

/** Serves {@link WorkerApi} on its standard input and output, and exits when the node closes them. */
public final class WorkerMain {
    private WorkerMain() {}

    public static void main(String[] arguments) {
        PipeRpc rpc = new PipeRpc(System.out);
        System.setOut(System.err);
        FlinkPatches.check();
        NodeClient node = NodeClient.overPipe(rpc);
        Monitor monitor = new Monitor();
        CompletableFuture<Boolean> stop = new CompletableFuture<>();
        CheckpointSchedule schedule = new CheckpointSchedule();
        rpc.handle(WorkerApi.PROGRESS, suspendedUntil -> {
            schedule.suspendUntil(suspendedUntil);
            return monitor.progress();
        });
        rpc.handle(WorkerApi.STOP, stop::complete);
        serve(rpc, WorkerApi.CHECK, request -> check(request.definition(), request.environment()));
        serve(rpc, WorkerApi.PREVIEW, request -> preview(request, node));
        serve(rpc, WorkerApi.RUN, launch -> {
            connect(launch);
            return new PipelineRun(launch, node, monitor, schedule, stop).run();
        });
        serve(rpc, WorkerApi.CLEAN_UP, launch -> {
            connect(launch);
            PipelineRun.cleanUp(launch, node);
            return true;
        });
        serve(rpc, WorkerApi.PACKAGE, launch -> {
            connect(launch);
            PackagedJob.write(launch);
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
                if (PipelineException.causes(e).getLast() instanceof InvalidConfigException invalid) {
                    throw invalid;
                }
                // Flink and its connectors reject a pipeline with exceptions of all types.
                throw new Refusal(REFUSED, PipelineException.describe(e), e);
            }
        });
    }

    static Plan check(WorkerApi.Definition definition) {
        return check(definition, WorkerApi.Environment.NONE);
    }

    private static Plan check(WorkerApi.Definition definition, WorkerApi.Environment environment) {
        Compiler compiler = new Compiler(definition, environment, WorkerApi.Attempt.NONE);
        Plan plan = compiler.compile("check", WorkerApi.Attempt.NONE.folder(), Optional.empty())
                .plan();
        compiler.checkSchemas();
        return plan;
    }

    static WorkerApi.Preview preview(WorkerApi.PreviewRequest request, NodeClient node) throws Exception {

        CompletableFuture<ClusterClient<?>> cluster = EmbeddedFlink.start(1, _ -> {});
        JobGraph job = new Compiler(request.definition(), request.environment(), WorkerApi.Attempt.NONE)
                .preview(new Sampler(request, node)::sample, request.samples().keySet(), request.records());
        RunningJob.submit(cluster.join(), job).awaitSuccess();
        return PreviewRows.take();
    }

    private static void connect(WorkerApi.Launch launch) {
        new Storage(launch.attempt().pipelineId(), launch.environment()).register();
    }
}
