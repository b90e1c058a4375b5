package meridian.cache.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import meridian.cache.RandomCommands;
import meridian.cache.cluster.SimulatedRegions.Region;
import meridian.cache.region.Regions;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replication between the caches of several regions. */
class RegionsTest {
    private static final Regions ACTIVE = new Regions(Regions.Mode.ACTIVE, "");
    private static final long MEMORY = 64 << 20;
    private static final String NIL = "$-1";

    private SimulatedRegions world = new SimulatedRegions(ACTIVE, 1, MEMORY);

    private void everywhere(String question, String response) {
        assertThat(world.all)
                .extracting(each -> each.request(question))
                .as(question)
                .containsOnly(response);
    }

    private void requireSame() {
        assertThat(Contents.of(world.us.cache)).containsExactlyInAnyOrderEntriesOf(Contents.of(world.eu.cache));
        assertThat(Contents.of(world.ap.cache)).containsExactlyInAnyOrderEntriesOf(Contents.of(world.eu.cache));
    }

    @Test
    @Tag("long")
    void they_converge_whatever_is_written_cut_and_lost() {
        Seeds.forEach(Seeds.of(Integer.getInteger("meridian.seeds", 10)), seed -> {
            world = new SimulatedRegions(ACTIVE, seed, MEMORY);
            SeededRandomness random = new SeededRandomness(seed);
            RandomCommands commands = new RandomCommands(random.fork());
            world.all.forEach(each -> each.skew = random.nextInt(2000));
            for (int round = 0; round < 10; round++) {
                world.loss = 0.1;
                for (int i = 0; i < 600; i++) {
                    act(random.pick(world.all), commands.next(), random);
                }
                world.heal();
                // Clocks differ, so keys expire at different moments: they are compared when none does.
                world.all.forEach(each -> each.skew = 2000);
                world.pass(random.chance(0.2) ? 15_000 : 300);
                requireSame();
            }
            assertThat(Contents.of(world.eu.cache)).isNotEmpty();
        });
    }

    private void act(Region region, String[] args, SeededRandomness random) {
        region.run(args);
        switch (random.nextInt(100)) {
            case 0, 1 -> region.cut = !region.cut;
            case 2 -> region.failOver(random.chance(0.8));
            case 3, 4, 5, 6 -> region.run("pexpire", args[Math.min(1, args.length - 1)], "300");
            case 7, 8, 9, 10, 11 -> world.poll();
            default -> world.step();
        }
    }

    @Test
    void a_replica_matches_a_standalone_cache() {
        world = new SimulatedRegions(new Regions(Regions.Mode.HOME, "eu"), 1, MEMORY);
        SimulatedRegions alone = new SimulatedRegions(new Regions(Regions.Mode.LOCAL, ""), 1, MEMORY);
        RandomCommands commands = new RandomCommands(new SeededRandomness(5));
        for (int i = 1; i <= 20_000; i++) {
            String[] args = commands.next();
            world.eu.run(args);
            alone.eu.run(args);
            if (i % 20 == 0) {
                world.pass(100);
                alone.pass(100);
                assertThat(Contents.of(world.us.cache)).containsExactlyInAnyOrderEntriesOf(Contents.of(alone.eu.cache));
            }
        }
    }

    @Test
    void the_last_writer_wins_per_key_and_per_field() {
        world.cutAll();
        world.eu.request("set k first");
        world.us.request("set k last");
        world.us.request("hset h a us b us");
        world.eu.request("hset h b eu c eu");
        world.eu.request("sadd s x");
        world.ap.request("sadd s y");
        assertThatThrownBy(this::requireSame).isInstanceOf(AssertionError.class);
        world.heal();
        everywhere("get k", "last");
        everywhere("hget h a", "us");
        everywhere("hget h b", "eu");
        everywhere("scard s", ":2");
    }

    @Test
    void counters_add_up_and_restart_when_they_expire() {
        world.eu.request("set n 10 ex 60");
        world.cutAll();
        for (Region each : world.all) {
            List.of("incr n", "incrby n 2", "hincrby h f 5", "zincrby z 1.5 m").forEach(each::request);
        }
        world.heal();
        everywhere("get n", "19");
        everywhere("hget h f", "15");
        everywhere("zscore z m", "4.5");
        world.cutAll();
        world.pass(60_000);
        everywhere("incr n", ":1");
        world.heal();
        everywhere("get n", "3");
    }

    @Test
    void a_removed_key_stays_removed_and_its_tombstone_goes_when_all_know() {
        world.eu.request("hset k f v");
        world.cutAll();
        world.ap.request("set unseen v");
        world.us.request("del k unseen");
        world.pass(120_000);
        world.ap.failOver(true);
        world.heal();
        everywhere("dbsize", ":0");
        world.pass(15_000);
        assertThat(world.us.cache.allDatabases()).allMatch(each -> each.keys().size() == 0);
    }

    @Test
    void a_region_that_lost_everything_gets_it_again_and_a_flush_reaches_all() {
        world.eu.run("set", "large", "x".repeat(3 << 20));
        world.eu.request("hset h f v g w");
        world.eu.request("hexpire h 10 fields 1 f");
        world.pass(100);
        world.us.failOver(false);
        world.heal();
        everywhere("strlen large", ":" + (3 << 20));
        everywhere("hlen h", ":2");
        world.pass(10_000);
        everywhere("hlen h", ":1");
        world.ap.request("flushall");
        world.pass(100);
        everywhere("dbsize", ":0");
    }

    @Test
    void memory_stays_bounded_while_a_region_is_cut_off() {
        world = new SimulatedRegions(ACTIVE, 1, 1 << 20);
        world.cutAll();
        for (int i = 0; i < 30_000; i++) {
            assertThat(world.eu.run("set", "key:" + i, "x".repeat(100))).startsWith("+OK");
            if (i % 200 == 0) {
                world.pass(100);
            }
        }
        assertThat(world.eu.cache.usedBytes()).isLessThan(1_100_000);
        assertThat(world.eu.sync.metrics().forgotten()).isPositive();
    }

    @Test
    void only_home_writes_and_any_region_invalidates() {
        world = new SimulatedRegions(new Regions(Regions.Mode.HOME, "eu"), 1, MEMORY);
        world.eu.request("set k v");
        world.pass(100);
        assertThat(world.us.request("set k w")).startsWith("-READONLY").endsWith("eu");
        assertThat(world.us.request("eval return(redis.call('incr','n')) 0")).startsWith("-READONLY");
        everywhere("get k", "v");
        world.us.request("del k");
        world.pass(100);
        everywhere("get k", NIL);
    }

    @Test
    void local_caches_share_only_deletions() {
        world = new SimulatedRegions(new Regions(Regions.Mode.LOCAL, ""), 1, MEMORY);
        world.eu.request("set k eu");
        world.cutAll();
        assertThat(world.us.request("get k")).isEqualTo(NIL);
        world.us.request("del k");
        world.heal();
        everywhere("get k", NIL);
        world.eu.request("set k again");
        world.pass(20_000);
        assertThat(world.eu.request("get k")).isEqualTo("again");
    }
}
