package meridian.cache.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Args;
import meridian.cache.engine.Cache;
import meridian.cache.engine.DiscardingOutlet;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Settings;
import meridian.testkit.SeededRandomness;
import org.junit.jupiter.api.Test;

class CacheMemoryTest {
    private static final int TOTAL_BYTES = 1 << 20;
    private static final String VALUE = "x".repeat(1000);

    private final CacheMemory memory = new CacheMemory(TOTAL_BYTES);
    private final Cache shared = create();
    private final Cache application = create();

    private static Cache create() {
        return new Cache(
                Commands.table(),
                new Settings(TOTAL_BYTES, Eviction.ALLKEYS_LRU),
                AccessRules.NONE,
                () -> 1_800_000_000_000L,
                new SeededRandomness(1));
    }

    private static void run(Cache cache, Object... words) {
        cache.run(cache.connect(new DiscardingOutlet()), Args.of(words));
    }

    private void fillShared(int keys) {
        for (int i = 0; i < keys; i++) {
            run(shared, "set", "key" + i, VALUE);
        }
        memory.assign("", 0, shared, 1);
        memory.assign("-shop", 0, application, 1);
    }

    @Test
    void keys_that_move_to_another_cache_are_not_evicted() {
        fillShared(800);

        for (int i = 0; i < 800; i++) {
            run(application, "set", "key" + i, VALUE);
            run(shared, "del", "key" + i);
        }

        assertThat(application.databases().getFirst().keys().size()).isEqualTo(800);
    }

    @Test
    void a_private_cache_has_what_it_has_reserved_and_the_shared_one_has_the_rest() {
        memory.reserve(Map.of("-shop", TOTAL_BYTES / 4L));
        fillShared(0);

        for (int i = 0; i < 1000; i++) {
            run(shared, "set", "key" + i, VALUE);
            run(application, "set", "key" + i, VALUE);
        }

        assertThat(application.usedBytes()).isBetween(TOTAL_BYTES / 4L - 2000, TOTAL_BYTES / 4L + 2000);
        assertThat(shared.usedBytes()).isBetween(TOTAL_BYTES * 3 / 4L - 2000, TOTAL_BYTES * 3 / 4L + 2000);
    }

    @Test
    void a_cache_gets_an_equal_share_while_the_other_is_larger() {
        fillShared(800);

        for (int i = 0; i < 800; i++) {
            run(application, "set", "key" + i, VALUE);
        }

        assertThat(application.usedBytes()).isBetween(TOTAL_BYTES / 2L - 2000, TOTAL_BYTES / 2L + 2000);
    }
}
