package meridian.cache.command;

import java.util.List;
import meridian.cache.data.Keyspace;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Keys;
import meridian.cache.engine.Event;
import org.jspecify.annotations.Nullable;

/** HyperLogLog commands: approximate distinct counts. */
final class HyperLogLogCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.HYPERLOGLOG);

    static final List<Command> ALL = List.of(
            OF.write("pfadd", -2, "Adds elements to a HyperLogLog.", HyperLogLogCommands::add),
            OF.read(
                    "pfcount",
                    -2,
                    Keys.from(1, -1, 1),
                    "Returns the approximate cardinality.",
                    call -> call.reply().number(union(call).count())),
            OF.write("pfmerge", -2, Keys.from(1, -1, 1), "Merges several HyperLogLogs.", call -> {
                put(call, call.word(1), union(call));
                call.reply().ok();
            }));

    private HyperLogLogCommands() {}

    private static @Nullable HyperLogLog find(Call call, byte[] key) {
        Keyspace.Text text = call.string(key);
        return text == null ? null : HyperLogLog.read(text);
    }

    private static HyperLogLog union(Call call) {
        HyperLogLog all = new HyperLogLog();
        for (byte[] key : call.from(1)) {
            HyperLogLog found = find(call, key);
            if (found != null) {
                all.merge(found);
            }
        }
        return all;
    }

    private static void put(Call call, byte[] key, HyperLogLog next) {
        call.db().replace(key, next.toBytes());
        call.changed(key, Event.STRING, "pfadd");
    }

    private static void add(Call call) {
        byte[] key = call.word(1);
        HyperLogLog found = find(call, key);
        HyperLogLog counts = found == null ? new HyperLogLog() : found;
        boolean changed = found == null;
        for (byte[] each : call.from(2)) {
            changed |= counts.add(each);
        }
        if (changed) {
            put(call, key, counts);
        }
        call.reply().truth(changed);
    }
}
