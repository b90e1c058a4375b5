package meridian.run.local;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.server.Refusal;
import meridian.server.Tasks;
import meridian.server.sandbox.DelegatedProcess;

/**
 * One request to the {@link Runner}, and the process that it has started. The runner's reports are mixed into the process's output,
 * so the session makes progress only while a thread reads {@link #getErrorStream}.
 */
final class RunnerSession extends DelegatedProcess {
    /** The code of a process that SIGKILL has ended. */
    private static final int KILLED = 137;

    private static final int REPORT_BYTES_MAX = 4 << 20;
    private static final int MESSAGE_BYTES_MAX = 16 << 10;

    private final InputStream input;
    private final OutputStream output;
    private final Closeable endOfOutput;
    private final Closeable connection;
    private final Map<String, CompletableFuture<String>> reports = new ConcurrentHashMap<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final CompletableFuture<Process> exit = new CompletableFuture<>();

    /** An interrupt of a writing thread would close the connection, and a stalled runner would block it. */
    private final Executor writer = new ThreadPoolExecutor(
            0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Tasks.threads("runner-requests"));

    /**
     * @param endOfOutput tells the runner that no more is sent, which makes it stop the process
     * @param connection is closed when the runner has ended
     */
    RunnerSession(InputStream input, OutputStream output, Closeable endOfOutput, Closeable connection) {
        this.input = new BufferedInputStream(input);
        this.output = output;
        this.endOfOutput = endOfOutput;
        this.connection = connection;
    }

    /** It does not block. */
    void send(RunnerRequest request) {
        write(() -> {
            output.write(request.toBytes());
            output.flush();
        });
    }

    /** Sends bytes as they are, and returns when the runner has taken them, or has ended. */
    void sendNow(byte[] bytes) {
        write(() -> {
                    output.write(bytes);
                    output.flush();
                })
                .join();
    }

    /** Reads bytes as they are, and returns fewer only at the end. No other thread may be reading. */
    byte[] readRaw(int length) throws IOException {
        byte[] bytes = input.readNBytes(length);
        if (bytes.length < length) {
            end();
        }
        return bytes;
    }

    /** Closes the connection, which ends a request that has started no process. */
    void disconnect() {
        try {
            connection.close();
        } catch (IOException _) {
            // It is no longer needed.
        }
    }

    private CompletableFuture<?> write(Closeable action) {
        return Tasks.run(
                () -> {
                    try {
                        action.close();
                    } catch (IOException _) {
                        // The runner has ended, which the reader notices.
                    }
                },
                writer);
    }

    /**
     * Reads up to a report, and returns its text. No other thread may be reading.
     *
     * @throws Refusal with the runner's last line, if it ends without that report
     */
    String readUntil(String name, Duration timeout) throws InterruptedException {
        CompletableFuture<String> wanted = report(name);
        CompletableFuture<String> text = Tasks.supply(
                () -> {
                    ByteArrayOutputStream lines = new ByteArrayOutputStream();
                    while (!wanted.isDone() && isAlive()) {
                        int next = next();
                        if (next > 0 && lines.size() < MESSAGE_BYTES_MAX) {
                            lines.write(next);
                        }
                    }
                    return Bytes.wrap(lines.toByteArray()).toUtf8().strip();
                },
                Tasks.onPlatformThread("runner-start"));
        try {
            String lines = text.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            Refusal.unless(
                    wanted.isDone(),
                    REFUSED,
                    lines.lines().reduce("the runner has ended without a reason", (_, next) -> next));
            return wanted.join();
        } catch (InterruptedException e) {
            abandon(text);
            throw e;
        } catch (ExecutionException | TimeoutException e) {
            abandon(text);
            throw new Refusal(REFUSED, "the runner has not responded within " + timeout.toSeconds() + " s", e);
        }
    }

    private void abandon(CompletableFuture<?> reader) {
        destroyForcibly();
        reader.whenComplete((_, _) -> discardOutput());
    }

    /** Lets the session come to its end without a reader. */
    void discardOutput() {
        Tasks.run(
                () -> {
                    while (isAlive()) {
                        var _ = next();
                    }
                },
                Tasks.onPlatformThread("runner-end"));
    }

    /** Sends a command, and returns the report of the same name, unless the time or the process ends first. Only one thread may ask for it. */
    CompletableFuture<Optional<String>> ask(String name, String value, Duration timeout) {
        reports.remove(name);
        CompletableFuture<String> response = report(name);
        send(new RunnerRequest(name, value));
        return CompletableFuture.anyOf(response, exit)
                .completeOnTimeout(true, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .thenApply(_ -> response.isDone() ? Optional.of(response.join()) : Optional.empty());
    }

    private CompletableFuture<String> report(String name) {
        return reports.computeIfAbsent(name, _ -> new CompletableFuture<>());
    }

    /** Returns the next byte of the process's output, 0 after a report, or -1 at the end. */
    private int next() {
        try {
            int next = input.read();
            if (next == 0) {
                readReport();
            } else if (next < 0) {
                end();
            }
            return next;
        } catch (IOException _) {
            end();
            return -1;
        }
    }

    private void readReport() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int next = input.read(); next > 0; next = input.read()) {
            if (bytes.size() < REPORT_BYTES_MAX) {
                bytes.write(next);
            }
        }
        String[] parts = Bytes.wrap(bytes.toByteArray()).toUtf8().split(" ", 2);
        report(parts[0]).complete(parts.length > 1 ? parts[1] : "");
    }

    private void end() {
        write(connection);
        ended.countDown();
        exit.complete(this);
    }

    /** Returns all that the process writes. */
    @Override
    public InputStream getErrorStream() {
        return new InputStream() {
            @Override
            public int read() {
                int next = 0;
                while (next == 0) {
                    next = next();
                }
                return next;
            }

            // It waits only for the first byte.
            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                if (length == 0) {
                    return 0;
                }
                int first = read();
                if (first < 0) {
                    return first;
                }
                into[offset] = (byte) first;
                int count = 1;
                for (int left = input.available(); count < length && left > 0; left--) {
                    int next = next();
                    if (next <= 0) {
                        break;
                    }
                    into[offset + count++] = (byte) next;
                }
                return count;
            }
        };
    }

    @Override
    public InputStream getInputStream() {
        return InputStream.nullInputStream();
    }

    /** As with any process that the node runs under a lease, a byte renews that. */
    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int any) {
                send(new RunnerRequest("renew", ""));
            }
        };
    }

    @Override
    public long pid() {
        return Long.parseLong(report("pid").getNow("0"));
    }

    @Override
    public Stream<ProcessHandle> descendants() {
        return ProcessHandle.of(pid()).stream().flatMap(ProcessHandle::descendants);
    }

    @Override
    public boolean isAlive() {
        return ended.getCount() > 0;
    }

    @Override
    public int waitFor() throws InterruptedException {
        ended.await();
        return exitValue();
    }

    @Override
    public boolean waitFor(long timeout, TimeUnit unit) throws InterruptedException {
        return ended.await(timeout, unit);
    }

    @Override
    public CompletableFuture<Process> onExit() {
        return exit.copy();
    }

    @Override
    public int exitValue() {
        if (isAlive()) {
            throw new IllegalThreadStateException("the process has not exited");
        }
        return Integer.parseInt(report("exit").getNow(Integer.toString(KILLED)));
    }

    @Override
    protected boolean hasRunOutOfMemory() {
        return report("out-of-memory").isDone();
    }

    @Override
    protected void terminate() {
        send(new RunnerRequest("terminate", ""));
    }

    @Override
    protected void kill() {
        send(new RunnerRequest("kill", ""));
    }

    /** Leaves the process to the runner, as if the node had died. */
    @Override
    public void destroy() {
        write(endOfOutput);
    }

    @Override
    public Process destroyForcibly() {
        kill();
        destroy();
        return this;
    }
}
