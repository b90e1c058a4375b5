package meridian.kafka.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.UncheckedIOException;
import java.util.Set;
import meridian.base.Bytes;
import meridian.server.Json;
import org.junit.jupiter.api.Test;

class BrokerMapTest {
    private static final Set<String> VOTERS = Set.of("n1", "n2", "n3");

    private final BrokerMap empty = BrokerMap.begin("cluster", "secret");

    private static BrokerMap join(BrokerMap map, String node) {
        return map.next(node, node + ":9094", "folder-of-" + node, VOTERS, true);
    }

    @Test
    void all_voters_bootstrap_the_quorum_together() {
        BrokerMap two = join(join(empty, "n1"), "n2");
        assertThat(join(two, "n1")).as("waits for the third").isEqualTo(two);

        BrokerMap three = join(two, "n3");
        assertThat(three.founded()).isFalse();
        assertThat(join(three, "n1").founded()).isTrue();
        assertThat(three.founders()).isEqualTo("1@n1:9095:folder-of-n1,2@n2:9095:folder-of-n2,3@n3:9095:folder-of-n3");
        assertThat(three.controllers()).isEqualTo("n1:9095,n2:9095,n3:9095");
    }

    @Test
    void a_majority_does_not_wait_for_ever() {
        BrokerMap one = join(empty, "n1");
        assertThat(one.next("n1", "n1:9094", "", VOTERS, false).founded()).isFalse();

        BrokerMap two = join(one, "n2");
        assertThat(two.next("n1", "n1:9094", "", VOTERS, false).founded()).isTrue();
    }

    @Test
    void a_later_broker_joins_the_initial_members() {
        BrokerMap founded = join(join(empty, "n1"), "n2").next("n1", "n1:9094", "", VOTERS, false);

        BrokerMap.Entry late = join(founded, "n3").of("n3");

        assertThat(late.id()).isEqualTo(3);
        assertThat(late.founder()).isFalse();
        assertThat(late.controller()).isTrue();
        assertThat(join(founded, "n3").founders()).isEqualTo(founded.founders());
    }

    @Test
    void only_some_of_many_are_controllers() {
        BrokerMap many = empty;
        for (int i = 0; i < BrokerMap.CONTROLLERS_MAX + 1; i++) {
            many = join(many, "n" + i);
        }
        assertThat(many.brokers().values().stream().filter(BrokerMap.Entry::controller))
                .hasSize(BrokerMap.CONTROLLERS_MAX);
    }

    @Test
    void a_moved_node_updates_its_address_and_keeps_its_id() {
        BrokerMap moved = join(join(empty, "n1"), "n2").next("n1", "elsewhere:9094", "new", VOTERS, true);

        assertThat(moved.of("n1").address()).isEqualTo("elsewhere:9094");
        assertThat(moved.of("n1").id()).isEqualTo(1);
        assertThat(moved.of("n1").directory()).isEqualTo("folder-of-n1");
    }

    @Test
    void it_survives_a_round_trip() {
        BrokerMap map = join(join(empty, "n1"), "n2").change("n1", BrokerMap.Entry::withStarted);

        assertThat(Json.decode(Json.encode(map), BrokerMap.class)).isEqualTo(map);
        assertThatThrownBy(() -> Json.decode(Bytes.utf8("nonsense").array(), BrokerMap.class))
                .isInstanceOf(UncheckedIOException.class);
    }

    @Test
    void a_broker_becomes_a_controller_when_too_few_remain() {
        BrokerMap many = empty;
        for (int i = 1; i <= BrokerMap.CONTROLLERS_MAX + 1; i++) {
            many = join(many, "n" + i);
        }
        assertThat(many.without("n1").without("n2").succeedsController("n6")).isFalse();
        assertThat(join(many.without("n1").without("n2").without("n3"), "n6")
                        .of("n6")
                        .controller())
                .isTrue();
    }
}
