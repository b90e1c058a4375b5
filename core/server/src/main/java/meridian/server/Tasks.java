package meridian.server;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import meridian.base.Invariant;
import meridian.base.Machine;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts all threads and all asynchronous work of a node, and decides what an exception in them does. An architecture rule forbids other
 * ways.
 *
 * <ul>
 *   <li>Work for a request starts with {@link #supply} or {@link #run}. Whatever it throws fails its future, and so that request.
 *   <li>A background loop runs on a {@link #service} thread, which starts it again after an exception.
 *   <li>The threads of an executor come from {@link #threads}. The executor replaces one whose task has thrown.
 *   <li>A thread that owns replicated state comes from {@link #stateThreads}. Only an exception there stops the node, because the
 *       state may be inconsistent.
 * </ul>
 *
 * An exception that indicates a bug is logged, and counted in the metric {@code meridian_unexpected_errors_total}.
 */
public final class Tasks {
    /** Runs each task on a new virtual thread. It is for the asynchronous stages of a future, and for {@code SerialTask}. */
    public static final Executor VIRTUAL = Thread::startVirtualThread;

    private static final Logger LOG = LoggerFactory.getLogger(Tasks.class);
    private static final Duration RESTART_PAUSE = Duration.ofSeconds(1);

    /** A client that has found a bug can repeat it at will, so not every occurrence is logged. */
    private static final Duration LOG_INTERVAL = Duration.ofMillis(100);

    /** The JDK reports with these unchecked exceptions that the network or the disk has failed, or that work is no longer wanted. */
    private static final List<Class<? extends RuntimeException>> EXPECTED =
            List.of(UncheckedIOException.class, RejectedExecutionException.class, CancellationException.class);

    private static final AtomicLong UNEXPECTED = new AtomicLong();
    private static final AtomicLong LOGGED_NANOS =
            new AtomicLong(Machine.ticker().nanos() - LOG_INTERVAL.toNanos());

    private Tasks() {}

    /** Runs the work on a virtual thread, where it may block. */
    public static <T extends @Nullable Object> CompletableFuture<T> supply(Callable<T> work) {
        return supply(work, VIRTUAL);
    }

    /**
     * Runs the work on the executor. As with {@link CompletableFuture#supplyAsync}, an exception is wrapped in a {@link
     * CompletionException}.
     *
     * @throws RejectedExecutionException if the executor refuses it
     */
    public static <T extends @Nullable Object> CompletableFuture<T> supply(Callable<T> work, Executor executor) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.call();
                    } catch (Throwable e) {
                        report(e);
                        throw e instanceof CompletionException wrapped ? wrapped : new CompletionException(e);
                    }
                },
                executor);
    }

    /** Runs work without a result on a virtual thread. */
    public static CompletableFuture<Void> run(Runnable work) {
        return run(work, VIRTUAL);
    }

    /** Runs work without a result on the executor. */
    public static CompletableFuture<Void> run(Runnable work, Executor executor) {
        return Tasks.<Void>supply(
                () -> {
                    work.run();
                    return null;
                },
                executor);
    }

    /** Returns an executor that starts a platform thread for each task, for work that blocks in native code. */
    public static Executor onPlatformThread(String name) {
        return task -> threads(name).newThread(task).start();
    }

    /** Returns an unstarted virtual thread that runs the loop again after each exception, until it returns or is interrupted. */
    public static Thread service(String name, Runnable loop) {
        return virtualThreads(name).newThread(restarting(loop));
    }

    /** Returns such a thread for a loop that blocks in native code, or must not wait for a carrier thread. */
    public static Thread platformService(String name, Runnable loop) {
        return threads(name).newThread(restarting(loop));
    }

    /** Starts a {@link #service}. */
    public static Thread startService(String name, Runnable loop) {
        Thread thread = service(name, loop);
        thread.start();
        return thread;
    }

    private static Runnable restarting(Runnable loop) {
        return () -> {
            do {
                try {
                    loop.run();
                    return;
                } catch (Throwable e) {
                    uncaught(Thread.currentThread(), e);
                    LockSupport.parkNanos(RESTART_PAUSE.toNanos());
                }
            } while (!Thread.currentThread().isInterrupted());
        };
    }

    /** Returns a factory of platform daemon threads. If the name ends with a hyphen, the threads are numbered. */
    public static ThreadFactory threads(String name) {
        return factory(Thread.ofPlatform().daemon(), name, Tasks::uncaught);
    }

    public static ThreadFactory virtualThreads(String name) {
        return factory(Thread.ofVirtual(), name, Tasks::uncaught);
    }

    /** Returns a factory of threads that own replicated state: an exception that ends one of them stops the node. */
    public static ThreadFactory stateThreads(String name) {
        return factory(Thread.ofPlatform().daemon(), name, Tasks::stateThreadFailed);
    }

    /** Each thread has its own handler, because it would otherwise inherit that of the thread that happens to create it. */
    private static ThreadFactory factory(Thread.Builder builder, String name, Thread.UncaughtExceptionHandler handler) {
        return (name.endsWith("-") ? builder.name(name, 0) : builder.name(name))
                .uncaughtExceptionHandler(handler)
                .factory();
    }

    /** Stops the node. It is for the threads of a library that owns replicated state. */
    public static void stateThreadFailed(Thread thread, Throwable error) {
        uncaught(thread, new StateFailure(error));
    }

    private static final class StateFailure extends RuntimeException {
        StateFailure(Throwable cause) {
            super(cause);
        }
    }

    /** Passes the exception to the handler of the process, which tests replace in order to fail. */
    private static void uncaught(Thread thread, Throwable error) {
        Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
        if (handler == null) {
            failed("Thread " + thread.getName(), error);
        } else {
            handler.uncaughtException(thread, error);
        }
    }

    /** Returns the handler of a server process for the uncaught exceptions of all threads, including those of libraries. */
    public static Thread.UncaughtExceptionHandler handler(BiConsumer<String, Throwable> stop) {
        return (thread, error) -> {
            if (error instanceof StateFailure) {
                stop.accept("thread " + thread.getName() + " died", error);
            } else {
                failed("Thread " + thread.getName(), error);
            }
        };
    }

    /** Logs and counts an exception that has ended a request or a connection, if it indicates a bug. Others are logged for debugging. */
    public static void report(Throwable error) {
        if (isBug(error)) {
            failed("A request", error);
        } else {
            LOG.debug("A request failed", error);
        }
    }

    /** Logs and counts an exception that the caller knows to be a bug. */
    public static void failed(String what, Throwable error) {
        UNEXPECTED.incrementAndGet();
        long now = Machine.ticker().nanos();
        long last = LOGGED_NANOS.get();
        if (now - last >= LOG_INTERVAL.toNanos() && LOGGED_NANOS.compareAndSet(last, now)) {
            LOG.error("{} failed unexpectedly", what, error);
        }
    }

    /**
     * The exceptions that Meridian and its libraries declare are thrown on purpose. The JDK's unchecked ones are not, including {@link
     * IllegalArgumentException} and {@link IllegalStateException}: code throws a {@link Refusal} for wrong input, or if something is not running.
     */
    public static boolean isBug(Throwable error) {
        Throwable cause = error.getCause();
        // Netty's classes are known only by their names, because a worker's class path lacks them.
        boolean isOfCodec = error.getClass().getName().startsWith("io.netty.handler.codec.");
        if (error.getClass().getName().equals("io.netty.handler.codec.DecoderException")
                && cause instanceof IllegalArgumentException) {
            // This is how Netty's decoders reject their input.
            return false;
        }
        if (cause != null
                && (error instanceof CompletionException || error instanceof ExecutionException || isOfCodec)) {
            return isBug(cause);
        }
        return error instanceof Error
                || error instanceof Invariant.BrokenInvariant
                || (error instanceof RuntimeException
                        && error.getClass().getName().startsWith("java.")
                        && EXPECTED.stream().noneMatch(type -> type.isInstance(error)));
    }

    /** Returns a failure without the wrapping that futures add. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure.getCause();
        boolean isWrapper = failure instanceof CompletionException || failure instanceof ExecutionException;
        return isWrapper && cause != null ? unwrap(cause) : failure;
    }

    /** Returns the message of a failure without that wrapping. A timeout and some other exceptions have none of their own. */
    public static String messageOf(Throwable failure) {
        Throwable cause = unwrap(failure);
        return Objects.requireNonNullElse(
                cause.getMessage(),
                cause instanceof TimeoutException
                        ? "it timed out"
                        : cause.getClass().getSimpleName());
    }

    /** Returns the number of exceptions in this process that indicate a bug. */
    public static long unexpectedErrors() {
        return UNEXPECTED.get();
    }
}
