package meridian.chaos;

import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Undo;

/** Cleanup actions that run in reverse order however the run ends: normally, by a failure or by Ctrl-C. */
final class Cleanup implements AutoCloseable {
    private final Undo steps = new Undo();
    private boolean closed;

    /** A cleanup that also runs as a shutdown hook. */
    public static Cleanup atExit() {
        Cleanup cleanup = new Cleanup();
        Runtime.getRuntime()
                .addShutdownHook(Thread.ofPlatform().name("chaos-cleanup").unstarted(cleanup::close));
        return cleanup;
    }

    /** After the cleanup has run, nothing more can be started. */
    public synchronized void later(Runnable undo) {
        if (closed) {
            throw new ChaosFailure("Stopped.");
        }
        steps.later(undo);
    }

    @Override
    public synchronized void close() {
        closed = true;
        steps.close();
    }
}
