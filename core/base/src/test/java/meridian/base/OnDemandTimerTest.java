package meridian.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class OnDemandTimerTest {
    private final Queue<Runnable> scheduled = new ArrayDeque<>();
    private BooleanSupplier task = () -> false;
    private final OnDemandTimer timer = new OnDemandTimer(scheduled::add, () -> task.getAsBoolean());

    @Test
    void repeats_only_while_work_remains() {
        task = () -> true;
        timer.start();
        timer.start();
        scheduled.remove().run();
        assertThat(scheduled).hasSize(1);

        task = () -> false;
        scheduled.remove().run();
        assertThat(scheduled).isEmpty();
    }

    @Test
    void work_added_during_the_last_run_is_not_lost() {
        task = () -> {
            timer.start();
            return false;
        };
        timer.start();
        scheduled.remove().run();
        assertThat(scheduled).hasSize(1);
    }

    @Test
    void a_failed_task_is_repeated() {
        task = () -> {
            throw new IllegalStateException();
        };
        timer.start();
        assertThatIllegalStateException().isThrownBy(scheduled.remove()::run);
        assertThat(scheduled).hasSize(1);
    }
}
