package meridian.zookeeper.command;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import meridian.command.ApiCommand;
import meridian.command.ClusterConnection;
import meridian.command.CommandEntry;
import meridian.command.Confirmation;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import meridian.zookeeper.ZkApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code meridian zk}. */
public final class ZkCommands {
    /** The first command starts ZooKeeper. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private ZkCommands() {}

    public static CommandEntry group() {
        return CommandEntry.group(
                        "zk",
                        "Reads and writes znodes in ZooKeeper.",
                        () -> List.of(
                                CommandEntry.of("list", () -> new Children()).alias("ls"),
                                CommandEntry.of("get", () -> new GetData()),
                                CommandEntry.of("set", () -> new SetData()),
                                CommandEntry.of("delete", () -> new Remove()).alias("rm"),
                                CommandEntry.of("watch", () -> new Watch()),
                                ApiCommand.table(
                                        "servers",
                                        ZkApi.SERVERS,
                                        "zk servers",
                                        "NODE REGION ID VOTES ROLE ZXID ZNODES CONNECTIONS",
                                        each -> List.of(
                                                each.node(),
                                                each.region(),
                                                each.id(),
                                                each.voter() ? "yes" : "no",
                                                each.role(),
                                                each.zxid(),
                                                each.znodes(),
                                                each.connections())),
                                CommandEntry.of("recover", () -> new Recover())))
                .suggestedFor("zookeeper");
    }

    private abstract static class OnPath extends RemoteCommand {
        @Parameters(index = "0", paramLabel = "PATH", description = "The znode.")
        String path = "";

        ZkApi.Znode execute(ClusterConnection cluster, ZkApi.Verb verb, String data, long seen) {
            return ZkApi.EXECUTE.send(cluster.waiting(TIMEOUT), new ZkApi.Operation(verb, path, data, seen));
        }
    }

    @Command(
            description = "Lists a znode's children.",
            footer = {"", "Examples:", "  meridian zk list /"})
    private static final class Children extends OnPath {
        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection cluster) {
            ZkApi.Znode znode = execute(cluster, ZkApi.Verb.GET, "", 0);
            output.print(
                    znode::children,
                    () -> znode.children().stream().map(Text::printable).forEach(screen::print));
            if (znode.childCount() > znode.children().size()) {
                screen.remark("These are the first of " + znode.childCount() + ".");
            }
        }
    }

    @Command(
            description = "Prints a znode's data as text.",
            footer = {"", "Examples:", "  meridian zk get /shop/color"})
    private static final class GetData extends OnPath {
        @Mixin
        private final Output output = new Output(screen);

        @Override
        protected void run(ClusterConnection cluster) {
            ZkApi.Znode znode = execute(cluster, ZkApi.Verb.GET, "", 0);
            output.print(() -> znode, () -> screen.print(Text.printableLines(znode.data())));
        }
    }

    @Command(
            description = "Sets a znode's data, and creates it and its parents if needed.",
            footer = {"", "Examples:", "  meridian zk set /shop/color blue"})
    private static final class SetData extends OnPath {
        @Parameters(index = "1", paramLabel = "DATA", description = "Text, or - for standard input.")
        private String data = "";

        @Override
        protected void run(ClusterConnection cluster) {
            execute(cluster, ZkApi.Verb.SET, data.equals("-") ? read(Path.of(data)) : data, 0);
            screen.print("Set " + path + ".");
        }
    }

    @Command(
            description = "Deletes a znode.",
            footer = {"", "Examples:", "  meridian zk delete /shop --recursive --yes"})
    private static final class Remove extends OnPath {
        @Option(names = "--recursive", description = "With its descendants.")
        private boolean recursive;

        @Mixin
        private final Confirmation confirmation = new Confirmation();

        @Override
        protected void run(ClusterConnection cluster) {
            if (recursive) {
                confirmation.require(path + " with all its descendants");
            }
            execute(cluster, recursive ? ZkApi.Verb.DELETE_TREE : ZkApi.Verb.DELETE, "", 0);
            screen.print("Deleted " + path + ".");
        }
    }

    @Command(
            description =
                    "Prints a znode's data and children, now and after changes. Changes in quick succession are merged.",
            footer = {"", "Examples:", "  meridian zk watch /shop"})
    private static final class Watch extends OnPath {
        @Option(names = "--count", paramLabel = "N", description = "Exit after this many lines.")
        private long count = Long.MAX_VALUE;

        @Override
        protected void run(ClusterConnection cluster) {
            long seen = Long.MIN_VALUE;
            for (long printed = 0; printed < count; ) {
                ZkApi.Znode znode = execute(cluster, ZkApi.Verb.WATCH, "", seen);
                if (znode.changed() != seen) {
                    seen = znode.changed();
                    screen.print(
                            seen < 0
                                    ? "absent"
                                    : Text.printable("version " + znode.version() + " " + znode.children() + " "
                                            + znode.data()));
                    printed++;
                }
            }
        }
    }

    @Command(
            description =
                    "Starts a new ensemble from one node's data, or from the files in its folder zookeeper/import.",
            footer = {"", "Examples:", "  meridian zk recover n1 --accept-data-loss"})
    private static final class Recover extends RemoteCommand {
        @Parameters(paramLabel = "NODE", description = "The node whose data is kept.")
        private String node = "";

        @Option(
                names = "--accept-data-loss",
                description = "Confirms that writes which this node lacks are discarded, and all sessions expire.")
        private boolean accepted;

        @Override
        protected void run(ClusterConnection cluster) {
            if (!accepted) {
                throw new Failure("This replaces the znodes on all other nodes: confirm it with --accept-data-loss.");
            }
            ZkApi.RECOVER.send(cluster, node);
            screen.print("Starting a new ensemble from the data of " + node
                    + ". The other nodes keep theirs until it serves: see `zk servers`.");
        }
    }
}
