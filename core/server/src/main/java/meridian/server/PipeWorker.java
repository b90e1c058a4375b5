package meridian.server;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import meridian.base.Environment;
import meridian.server.sandbox.Sandbox;
import meridian.server.sandbox.Sandboxes;

/** A supervised child process that serves calls over its pipes. It is not restarted: after its end, its owner starts another. */
public final class PipeWorker implements AutoCloseable {
    private final CompletableFuture<PipeRpc> ready = new CompletableFuture<>();
    private final CompletableFuture<Refusal> ended = new CompletableFuture<>();
    private final Supervisor supervisor;

    /** Starts and checks one kind of worker. The supervisor's thread calls it, perhaps before the worker's constructor has returned. */
    public interface Program {
        /** See {@link Supervisor.Program#command}. */
        List<String> command(Sandbox sandbox);

        /** Waits for the process's first response, and returns its periodic check. */
        Supervisor.Instance awaitReady(PipeRpc rpc) throws InterruptedException, ExecutionException;

        /** Returns what the callers of a process that has failed are told. */
        Refusal explain(Crash crash);
    }

    /** @param message it has the process's last output only if that had not started, since later lines may quote a user's data */
    public record Crash(boolean hadStarted, boolean ofMemory, String message) {}

    public PipeWorker(Supervisor.Settings settings, Program program, Environment environment, Sandboxes sandboxes) {
        this.supervisor = Supervisor.start(settings, new Supervised(program), environment, sandboxes);
    }

    /** Sends a call once the process is ready. If the process ends first, the result never completes: also wait for {@link #ended}. */
    public <Q, R> CompletableFuture<R> call(PipeRpc.Method<Q, R> method, Q request) {
        // If the pipe is closed, the supervisor is about to report why.
        return ready.thenCompose(rpc -> rpc.call(method, request)
                .exceptionallyCompose(
                        e -> rpc.hasEnded() ? new CompletableFuture<>() : CompletableFuture.failedFuture(e)));
    }

    /** Completes with the reason when the process has failed, or {@link #stop} was called. */
    public CompletableFuture<Refusal> ended() {
        return ended;
    }

    public boolean hasStarted() {
        return ready.isDone();
    }

    /** Returns whether it is starting, or can take calls. */
    public boolean isAlive() {
        return !ended.isDone() && !(ready.isDone() && ready.join().hasEnded());
    }

    /** Returns whether it has failed its checks. The supervisor kills it if that lasts. */
    public boolean isStalled() {
        return !ended.isDone() && supervisor.status().state() == Supervisor.State.FAILED;
    }

    /** Ends the process, and tells the waiting callers why. */
    public void stop(Refusal reason) {
        ended.complete(reason);
        close();
    }

    @Override
    public void close() {
        supervisor.close();
    }

    private final class Supervised implements Supervisor.Program {
        private final Program program;

        Supervised(Program program) {
            this.program = program;
        }

        @Override
        public List<String> command(Sandbox sandbox) {
            return program.command(sandbox);
        }

        @Override
        public Supervisor.Instance awaitReady(Process process) throws InterruptedException, ExecutionException {
            PipeRpc rpc = PipeRpc.to(process);
            Supervisor.Instance check = program.awaitReady(rpc);
            ready.complete(rpc);
            return check;
        }

        @Override
        public boolean failed(Supervisor.Exit exit) {
            boolean ofMemory = exit.reason() == Supervisor.Exit.Reason.HEAP_EXHAUSTED
                    || exit.reason() == Supervisor.Exit.Reason.MEMORY_LIMIT;
            String message = hasStarted() ? exit.message() : exit.describe().reveal();
            ended.complete(program.explain(new Crash(hasStarted(), ofMemory, message)));
            return false;
        }
    }
}
