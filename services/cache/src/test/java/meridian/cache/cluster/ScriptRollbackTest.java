package meridian.cache.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import meridian.cache.RandomCommands;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Args;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Client;
import meridian.cache.engine.Command;
import meridian.cache.engine.Database;
import meridian.cache.engine.DiscardingOutlet;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.ReplicationFeed;
import meridian.cache.engine.Settings;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.Test;

/** A script that exceeds a limit leaves no trace in the data, in the replicas or with subscribers. */
class ScriptRollbackTest {
    /** Runs the commands in ARGV, each preceded by its number of words. A cyclic reply then aborts it. */
    private static final String ABORTED = """
            local i = 1
            while i <= #ARGV do
              local words = tonumber(ARGV[i])
              redis.pcall(unpack(ARGV, i + 1, i + words))
              i = i + words + 1
            end
            local cyclic = {}
            cyclic[1] = cyclic
            return cyclic""";

    private static final List<String> RARE = List.of(
            "flushall",
            "flushdb",
            "swapdb 0 1",
            "move s{1} 1",
            "hexpire h{1} 100 fields 2 f1 f2",
            "hpersist h{1} fields 1 f1");

    private final long seed = Seeds.requested().orElse(1L);
    private final SeededRandomness random = new SeededRandomness(seed);
    private final Cache cache = new Cache(
            Commands.table(),
            new Settings(64 << 20, Eviction.NOEVICTION),
            AccessRules.NONE,
            () -> 1_800_000_000_000L,
            random);
    private final Client client = cache.connect(new DiscardingOutlet());
    private int replicated;

    private String run(Client from, List<String> args) {
        from.outlet().buffer().clear();
        from.renew();
        cache.run(from, Args.of(args.toArray()));
        cache.abort(from, null);
        return new String(from.reply().written(), StandardCharsets.UTF_8);
    }

    private void runAborted(List<List<String>> commands) {
        List<String> args = new ArrayList<>(List.of("eval", ABORTED, "0"));
        for (List<String> command : commands) {
            args.add(Integer.toString(command.size()));
            args.addAll(command);
        }
        assertThat(run(cache.connect(new DiscardingOutlet()), args)).startsWith("-ERR Script aborted");
    }

    @Test
    void random_commands_are_rolled_back() {
        RandomCommands commands = new RandomCommands(random);
        cache.write(new CountingJournal());
        for (int round = 0; round < 300; round++) {
            List<List<String>> script = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                run(client, List.of(commands.next()));
                script.add(List.of(random.chance(0.02) ? random.pick(RARE).split(" ", -1) : commands.next()));
            }
            Map<String, String> before = Contents.of(cache);
            replicated = 0;

            runAborted(script);

            assertThat(Contents.of(cache)).as("seed %d, round %d", seed, round).isEqualTo(before);
            assertThat(replicated).isZero();
        }
    }

    @Test
    void the_memory_of_rolled_back_elements_is_free_again() {
        run(client, List.of("rpush", "list", "a"));
        long before = cache.usedBytes();

        runAborted(List.of(List.of("rpush", "list", "x".repeat(100_000))));

        assertThat(cache.usedBytes()).isEqualTo(before);
    }

    @Test
    void only_a_script_that_completes_publishes() {
        run(client, List.of("subscribe", "news"));

        runAborted(List.of(List.of("publish", "news", "aborted")));
        run(cache.connect(new DiscardingOutlet()), List.of("eval", "redis.call('publish', 'news', 'completed')", "0"));

        assertThat(new String(client.reply().written(), StandardCharsets.UTF_8))
                .contains("completed")
                .doesNotContain("aborted");
    }

    private final class CountingJournal implements ReplicationFeed {
        @Override
        public void changed(Database database, long now, Command command, byte[][] args) {
            replicated++;
        }

        @Override
        public void send() {}

        @Override
        public int replicas() {
            return 0;
        }

        @Override
        public Runnable await(int replicas, IntConsumer response) {
            return ReplicationFeed.NONE.await(replicas, response);
        }
    }
}
