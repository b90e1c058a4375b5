package meridian.cache.cluster;

import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.regex.Pattern;
import meridian.access.Caller;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Cache;
import meridian.cache.engine.CommandTable;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Settings;
import meridian.testkit.SeededRandomness;
import meridian.testkit.fuzz.FuzzTarget;

/** An input is what a client sends to an empty cache. It arrives in two parts. */
class RespFuzzTest extends FuzzTarget {
    private static final Pattern SCRIPT = Pattern.compile("(?i)eval|function");

    private final CommandTable commands = Commands.table();

    @Override
    protected void accept(byte[] input) {
        Cache cache = new Cache(
                commands,
                new Settings(8 << 20, Eviction.ALLKEYS_LFU),
                AccessRules.NONE,
                () -> 1_800_000_000_000L,
                new SeededRandomness(1));
        var around = new CacheCluster.Around(commands, AccessRules.NONE, 1 << 20, new ClientMemory(64 << 20));
        Session session = new Session(cache, new StoppedLine(new ArrayList<>()), around, Caller.ANONYMOUS);
        int half = input.length / 2;
        session.receive(Unpooled.copiedBuffer(input, 0, half));
        session.run();
        session.receive(Unpooled.copiedBuffer(input, half, input.length - half));
        session.run();
        session.end();
        cache.clear(cache.databases());
    }

    /** A short script may use up the limits of scripts. */
    @Override
    protected Allowance allowance(String input) {
        return SCRIPT.matcher(input).find() ? new Allowance(512 << 20, Duration.ofSeconds(8)) : Allowance.USUAL;
    }
}
