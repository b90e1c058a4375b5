package meridian.raft;

/** Runs something later, on another thread. */
@FunctionalInterface
interface Timer {
    void after(long nanos, Runnable work);
}
