package meridian.base;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** Repeats a task only while it has work, so that an idle node wakes no thread for it. */
public final class OnDemandTimer {
    private final Executor delayed;
    private final BooleanSupplier task;
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /**
     * @param delayed runs what it is given after one period
     * @param task returns whether work remains; it is also repeated if it throws
     */
    public OnDemandTimer(Executor delayed, BooleanSupplier task) {
        this.delayed = delayed;
        this.task = task;
    }

    /** Call it, on any thread, after adding work. The task then runs within one period. */
    public void start() {
        if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            delayed.execute(this::run);
        }
    }

    private void run() {
        // Before the task, so that work which is added while it runs schedules another run.
        scheduled.set(false);
        boolean repeat = true;
        try {
            repeat = task.getAsBoolean();
        } finally {
            if (repeat) {
                start();
            }
        }
    }
}
