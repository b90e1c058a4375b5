package meridian.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlannerQueueTest {
    private final PlannerQueue queue = new PlannerQueue();

    @Test
    void root_is_next_even_if_other_users_have_filled_the_queue() {
        List<PlannerQueue.Turn> users = IntStream.range(0, 9)
                .mapToObj(i -> queue.join("user" + i, false))
                .toList();
        assertThatThrownBy(() -> queue.join("late", false)).hasMessageContaining("busy");

        PlannerQueue.Turn root = queue.join("root", true);
        assertThat(root.isDue()).isFalse();
        users.getFirst().close();
        assertThat(root.isDue()).isTrue();
        root.close();
        assertThat(users.get(1).isDue()).isTrue();
    }

    @Test
    void one_user_leaves_places_for_the_others() {
        List<PlannerQueue.Turn> anna =
                IntStream.range(0, 3).mapToObj(_ -> queue.join("anna", false)).toList();
        assertThatThrownBy(() -> queue.join("anna", false)).hasMessageContaining("too many");

        PlannerQueue.Turn bob = queue.join("bob", false);
        anna.forEach(PlannerQueue.Turn::close);
        assertThat(bob.isDue()).isTrue();
    }
}
