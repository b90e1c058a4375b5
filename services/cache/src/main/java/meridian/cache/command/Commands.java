package meridian.cache.command;

import java.util.List;
import java.util.stream.Stream;
import meridian.cache.engine.CommandTable;
import meridian.cache.script.LibraryStore;
import meridian.cache.script.ScriptCommands;

/** The list of all commands. */
public final class Commands {
    private Commands() {}

    /** With function libraries that are kept only in memory. */
    public static CommandTable table() {
        return table(LibraryStore.inMemory());
    }

    public static CommandTable table(LibraryStore libraries) {
        return new CommandTable(Stream.of(
                        BitmapCommands.ALL,
                        ClusterCommands.ALL,
                        ConnectionCommands.ALL,
                        GeoCommands.ALL,
                        HashCommands.ALL,
                        HyperLogLogCommands.ALL,
                        KeyCommands.ALL,
                        ListCommands.ALL,
                        MonitoringCommands.ALL,
                        PubSubCommands.ALL,
                        SentinelCommands.ALL,
                        ServerCommands.ALL,
                        SetCommands.ALL,
                        SortedSetCommands.ALL,
                        StreamCommands.ALL,
                        StringCommands.ALL,
                        TransactionCommands.ALL,
                        ScriptCommands.all(libraries))
                .flatMap(List::stream)
                .toList());
    }
}
