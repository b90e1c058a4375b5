package meridian.cache.command;

import java.util.List;
import java.util.stream.Stream;
import meridian.cache.engine.CommandTable;
import meridian.cache.script.ScriptCommands;

/** The list of all commands. */
public final class Commands {
    private Commands() {}

    public static CommandTable table() {
        return new CommandTable(Stream.of(
                        BitmapCommands.ALL,
                        ClusterCommands.ALL,
                        ConnectionCommands.ALL,
                        GeoCommands.ALL,
                        HashCommands.ALL,
                        HyperLogLogCommands.ALL,
                        KeyCommands.ALL,
                        ListCommands.ALL,
                        PubSubCommands.ALL,
                        ServerCommands.ALL,
                        SetCommands.ALL,
                        SortedSetCommands.ALL,
                        StreamCommands.ALL,
                        StringCommands.ALL,
                        TransactionCommands.ALL,
                        ScriptCommands.all())
                .flatMap(List::stream)
                .toList());
    }
}
