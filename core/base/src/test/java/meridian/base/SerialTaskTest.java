package meridian.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class SerialTaskTest {
    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final Queue<Runnable> blocking = new ArrayDeque<>();
    private final List<Boolean> taken = new ArrayList<>();
    private boolean hasToBlock;
    private final SerialTask turns = new SerialTask(this::take, loop::add, blocking::add);

    private boolean take(boolean mayBlock) {
        taken.add(mayBlock);
        return hasToBlock && !mayBlock;
    }

    @Test
    void many_signals_before_a_turn_are_handled_by_it() {
        turns.signal();
        turns.signal();
        loop.remove().run();
        assertThat(loop).isEmpty();
        assertThat(taken).containsExactly(false);
    }

    @Test
    void a_signal_before_a_blocking_turn_is_handled_on_the_loop() {
        hasToBlock = true;
        turns.signal();
        loop.remove().run();
        turns.signal();
        hasToBlock = false;
        blocking.remove().run();
        assertThat(loop).hasSize(1);
        loop.remove().run();
        assertThat(taken).containsExactly(false, true, false);
        assertThat(loop).isEmpty();
    }

    @Test
    void turns_stay_blocking_until_no_blocking_work_remains() {
        hasToBlock = true;
        turns.signal();
        loop.remove().run();
        blocking.remove().run();
        hasToBlock = false;
        loop.remove().run();
        turns.signal();
        assertThat(loop).hasSize(1);
    }

    @Test
    void a_turn_that_throws_does_not_prevent_the_next() {
        SerialTask failing = SerialTask.of(
                () -> {
                    throw new IllegalStateException();
                },
                loop::add);
        failing.signal();
        assertThatIllegalStateException().isThrownBy(loop.remove()::run);

        failing.signal();

        assertThat(loop).hasSize(1);
    }

    @Test
    void a_shutdown_during_a_turn_is_no_error() {
        ExecutorService stopping = Executors.newSingleThreadExecutor();
        new SerialTask(
                        _ -> {
                            stopping.shutdown();
                            return true;
                        },
                        loop::add,
                        stopping)
                .signal();

        assertThatNoException().isThrownBy(loop.remove()::run);
    }
}
