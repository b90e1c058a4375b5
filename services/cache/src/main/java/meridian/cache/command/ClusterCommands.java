package meridian.cache.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Reply;
import meridian.cache.engine.Slot;
import meridian.cache.engine.Topology;
import meridian.cache.engine.Topology.Part;
import meridian.cache.engine.Topology.Place;

/** The CLUSTER commands, which describe the topology to cluster-aware clients. */
final class ClusterCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.CLUSTER);

    /** The offset of Redis' cluster bus port; there is no such bus here. */
    private static final int BUS_PORT_AFTER = 10_000;

    static final List<Command> ALL =
            List.of(OF.other("cluster", -2, "Returns the cluster topology.", ClusterCommands::run));

    private ClusterCommands() {}

    private static void run(Call call) {
        Topology topology = call.cache().topology();
        String node = call.client().outlet().origin().node();
        String self = node.isEmpty() ? topology.self() : node;
        Reply reply = call.reply();
        switch (call.option(1)) {
            case "slots" -> slots(reply, topology);
            case "shards" -> shards(reply, topology);
            case "nodes" -> reply.verbatim(nodes(topology, self));
            case "info" -> reply.verbatim(info(topology));
            case "myid" -> reply.bulk(id(self));
            case "keyslot" -> reply.number(Slot.of(call.word(2)));
            case "links" -> reply.array(0);
            default -> throw new CommandError("ERR keys are spread by Meridian itself: see `meridian status`");
        }
    }

    /** As long as those of Redis, and always the same for a name. */
    static String id(String node) {
        String half = UUID.nameUUIDFromBytes(node.getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
        return half + half.substring(0, 8);
    }

    private static void slots(Reply reply, Topology topology) {
        reply.array(topology.parts().size());
        for (Part part : topology.parts()) {
            reply.array(3 + part.replicas().size());
            reply.number(part.first());
            reply.number(part.last());
            Stream.concat(Stream.of(part.primary()), part.replicas().stream()).forEach(place -> {
                reply.array(4);
                reply.bulk(place.host());
                reply.number(place.port());
                reply.bulk(id(place.name()));
                reply.array(0);
            });
        }
    }

    private static void shards(Reply reply, Topology topology) {
        reply.array(topology.parts().size());
        for (Part part : topology.parts()) {
            reply.map(2);
            reply.bulk("slots");
            reply.array(2);
            reply.number(part.first());
            reply.number(part.last());
            reply.bulk("nodes");
            reply.array(1 + part.replicas().size());
            node(reply, part.primary(), "master");
            part.replicas().forEach(place -> node(reply, place, "replica"));
        }
    }

    private static void node(Reply reply, Place place, String role) {
        reply.map(7);
        reply.field("id", id(place.name()));
        reply.field("port", place.port());
        reply.field("ip", place.host());
        reply.field("endpoint", place.host());
        reply.field("role", role);
        reply.field("replication-offset", 0);
        reply.field("health", "online");
    }

    /** One line per node. The primary of any shard is a master, even if it also has replicas. */
    private static String nodes(Topology topology, String self) {
        Map<Place, List<Part>> owned = new TreeMap<>(Comparator.comparing(Place::name));
        Map<Place, Place> copied = new TreeMap<>(Comparator.comparing(Place::name));
        for (Part part : topology.parts()) {
            owned.computeIfAbsent(part.primary(), _ -> new ArrayList<>()).add(part);
            part.replicas().forEach(place -> copied.putIfAbsent(place, part.primary()));
        }
        owned.keySet().forEach(copied::remove);
        Stream<String> masters = owned.entrySet().stream()
                .map(each -> line(self, each.getKey(), "master", "-") + " "
                        + each.getValue().stream()
                                .map(part -> part.first() + "-" + part.last())
                                .collect(Collectors.joining(" ")));
        Stream<String> slaves = copied.entrySet().stream()
                .map(each ->
                        line(self, each.getKey(), "slave", id(each.getValue().name())));
        return Stream.concat(masters, slaves).map(line -> line + "\n").collect(Collectors.joining());
    }

    private static String line(String self, Place place, String role, String primary) {
        return id(place.name()) + " " + place.host() + ":" + place.port() + "@" + (place.port() + BUS_PORT_AFTER) + " "
                + (place.name().equals(self) ? "myself," : "") + role + " " + primary
                + " 0 0 1 connected";
    }

    private static String info(Topology topology) {
        int known = topology.parts().stream()
                .mapToInt(part -> part.last() - part.first() + 1)
                .sum();
        long nodes = topology.parts().stream()
                .flatMap(part -> Stream.concat(Stream.of(part.primary()), part.replicas().stream()))
                .distinct()
                .count();
        long primaries = topology.parts().stream().map(Part::primary).distinct().count();
        return "cluster_enabled:1\r\ncluster_state:" + (known == Slot.COUNT ? "ok" : "fail")
                + "\r\ncluster_slots_assigned:" + known + "\r\ncluster_slots_ok:" + known
                + "\r\ncluster_slots_pfail:0\r\ncluster_slots_fail:0\r\ncluster_known_nodes:" + nodes
                + "\r\ncluster_size:" + primaries + "\r\ncluster_current_epoch:1\r\ncluster_my_epoch:1\r\n";
    }
}
