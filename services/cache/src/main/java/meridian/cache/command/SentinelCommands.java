package meridian.cache.command;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Reply;
import meridian.cache.engine.Topology.Part;
import meridian.cache.engine.Topology.Place;

/** The SENTINEL commands by which clients find a primary. Every node acts as a sentinel of the first shard. */
final class SentinelCommands {
    /** The name in {@code SENTINEL MASTERS}. The other subcommands accept any name. */
    private static final String NAME = "mymaster";

    static final List<Command> ALL = List.of(new Command.Definitions(Command.Group.CLUSTER)
            .other(
                    "sentinel",
                    -2,
                    "Returns the primary and its replicas.",
                    SentinelCommands::run,
                    Command.Flag.NOSCRIPT));

    private SentinelCommands() {}

    private static void run(Call call) {
        Part shard = call.cache().topology().parts().stream()
                .findFirst()
                .orElseThrow(() -> new CommandError("ERR No such master with that name"));
        Reply reply = call.reply();
        switch (call.option(1)) {
            case "get-master-addr-by-name" -> {
                reply.array(2);
                reply.bulk(shard.primary().host());
                reply.bulk(Integer.toString(shard.primary().port()));
            }
            case "masters" -> {
                reply.array(1);
                primary(reply, NAME, shard);
            }
            case "master" -> primary(reply, call.text(2), shard);
            case "replicas", "slaves" -> others(reply, shard, "slave");
            case "sentinels" -> others(reply, shard, "sentinel");
            default -> throw CommandError.unknownSubcommand(call);
        }
    }

    private static void primary(Reply reply, String name, Part shard) {
        String others = Integer.toString(shard.replicas().size());
        node(reply, name, shard.primary(), "master", Map.of("num-slaves", others, "num-other-sentinels", others));
    }

    private static void others(Reply reply, Part shard, String role) {
        reply.array(shard.replicas().size());
        shard.replicas()
                .forEach(place -> node(
                        reply, place.host() + ":" + place.port(), place, role, Map.of("master-link-status", "ok")));
    }

    private static void node(Reply reply, String name, Place place, String role, Map<String, String> more) {
        Map<String, String> fields = new TreeMap<>(more);
        fields.putAll(Map.of(
                "name",
                name,
                "ip",
                place.host(),
                "port",
                Integer.toString(place.port()),
                "runid",
                ClusterCommands.id(place.name()),
                "flags",
                role));
        reply.map(fields.size());
        fields.forEach((field, value) -> {
            reply.bulk(field);
            reply.bulk(value);
        });
    }
}
