package meridian.server.sandbox;

/**
 * A process that another program has started for the node, in namespaces of its own. It may have another user, so the
 * node can measure it, but must ask for signals. Its {@link #pid} is that of an ancestor in the node's namespace.
 */
public abstract class DelegatedProcess extends Process {
    /** Sends SIGTERM to its first process. */
    protected abstract void terminate();

    /** Kills all its processes. */
    protected abstract void kill();

    /** Returns whether the kernel has killed one of its processes for lack of memory. */
    protected abstract boolean hasRunOutOfMemory();

    /** Sends SIGTERM to any process. Unlike {@link Process#destroy}, this leaves its streams open. */
    public static void terminate(Process process) {
        if (process instanceof DelegatedProcess delegated) {
            delegated.terminate();
        } else {
            process.toHandle().destroy();
        }
    }

    /** Kills any process, and leaves its streams open. */
    public static void kill(Process process) {
        if (process instanceof DelegatedProcess delegated) {
            delegated.kill();
        } else {
            process.toHandle().destroyForcibly();
        }
    }
}
