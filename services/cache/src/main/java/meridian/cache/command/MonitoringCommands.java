package meridian.cache.command;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.cache.engine.Cache;
import meridian.cache.engine.CacheStats;
import meridian.cache.engine.Call;
import meridian.cache.engine.Client;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Persistence;
import meridian.cache.engine.PubSub;
import meridian.cache.engine.Reply;
import meridian.cache.engine.SlowLog;

/** INFO, SLOWLOG, LATENCY and MONITOR. */
final class MonitoringCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.SERVER);
    private static final int MEBIBYTE = 1 << 20;
    private static final int SLOWLOG_ENTRIES = 10;
    private static final String COMMANDSTATS = "Commandstats";

    static final List<Command> ALL = List.of(
            OF.other("info", -1, "Returns server information and statistics.", MonitoringCommands::info),
            OF.other("slowlog", -2, "Returns or clears the slow log.", MonitoringCommands::slowLog, Flag.ADMIN),
            OF.other(
                    "latency",
                    -2,
                    "Reports the latency monitor, which is disabled.",
                    MonitoringCommands::latency,
                    Flag.ADMIN),
            OF.other(
                    "monitor",
                    1,
                    "Streams all commands.",
                    call -> {
                        call.monitor();
                        call.reply().ok();
                    },
                    Flag.ADMIN,
                    Flag.NOSCRIPT));

    private MonitoringCommands() {}

    private static void info(Call call) {
        List<String> wanted =
                IntStream.range(1, call.count()).mapToObj(call::option).toList();
        boolean all = wanted.contains("all") || wanted.contains("everything");
        boolean usual = wanted.isEmpty() || wanted.contains("default");
        StringBuilder text = new StringBuilder();
        sections(call.cache()).forEach((name, lines) -> {
            if (all || (usual && !name.equals(COMMANDSTATS)) || wanted.contains(name.toLowerCase(Locale.ROOT))) {
                text.append(text.isEmpty() ? "" : "\r\n")
                        .append("# ")
                        .append(name)
                        .append("\r\n");
                lines.get().forEach(line -> text.append(line).append("\r\n"));
            }
        });
        call.reply().verbatim(text.toString());
    }

    private static Map<String, Supplier<Stream<String>>> sections(Cache cache) {
        Map<String, Supplier<Stream<String>>> sections = new LinkedHashMap<>();
        sections.put(
                "Server",
                () -> Stream.of(
                        "redis_version:" + ServerCommands.VERSION,
                        "redis_mode:standalone",
                        "server_name:meridian",
                        "os:" + System.getProperty("os.name"),
                        "arch_bits:64",
                        "process_id:" + ProcessHandle.current().pid(),
                        "run_id:" + ClusterCommands.id(cache.topology().self()),
                        "uptime_in_seconds:" + cache.uptimeSeconds(),
                        "uptime_in_days:"
                                + Duration.ofSeconds(cache.uptimeSeconds()).toDays()));
        sections.put(
                "Clients",
                () -> Stream.of(
                        "connected_clients:" + cache.clientCount(),
                        "blocked_clients:" + cache.waitingClients(),
                        "tracking_clients:"
                                + cache.clients().stream()
                                        .filter(each -> each.tracking() != null)
                                        .count(),
                        "pubsub_clients:"
                                + cache.clients().stream()
                                        .filter(Client::isSubscribed)
                                        .count()));
        sections.put(
                "Memory",
                () -> Stream.of(
                        "used_memory:" + cache.usedBytes(),
                        String.format(Locale.ROOT, "used_memory_human:%.2fM", (double) cache.usedBytes() / MEBIBYTE),
                        "used_memory_dataset:" + cache.usedBytes(),
                        "maxmemory:" + cache.settings().memory(),
                        "maxmemory_policy:" + cache.settings().eviction().word()));
        sections.put("Persistence", () -> persistence(cache.persistence()));
        sections.put("Stats", () -> stats(cache, cache.counts()));
        sections.put(
                "Replication",
                () -> Stream.of(
                        "role:master",
                        "connected_slaves:" + cache.replicas(),
                        "master_repl_offset:" + cache.changes()));
        sections.put(
                COMMANDSTATS,
                () -> cache.counts().byCommand().entrySet().stream()
                        .map(each -> "cmdstat_" + each.getKey() + ":" + each.getValue()));
        sections.put(
                "Cluster",
                () -> Stream.of("cluster_enabled:" + (cache.topology().parts().isEmpty() ? 0 : 1)));
        sections.put(
                "Keyspace",
                () -> cache.databases().stream()
                        .filter(each -> each.keys().size() > 0)
                        .map(each -> "db" + each.number() + ":keys="
                                + each.keys().size() + ",expires=" + each.keys().ending() + ",avg_ttl=0"));
        return sections;
    }

    private static Stream<String> persistence(Persistence persistence) {
        return Stream.concat(
                Stream.of(
                        "loading:" + (persistence.isLoading() ? 1 : 0),
                        "rdb_bgsave_in_progress:0",
                        "aof_enabled:" + (persistence.isEnabled() ? 1 : 0)),
                persistence.info().stream());
    }

    private static Stream<String> stats(Cache cache, CacheStats counts) {
        return Stream.of(
                "total_connections_received:" + counts.connections(),
                "total_commands_processed:" + counts.commands(),
                "total_net_input_bytes:" + counts.bytesIn(),
                "total_net_output_bytes:" + counts.bytesOut(),
                "expired_keys:" + counts.expired(),
                "evicted_keys:" + counts.evicted(),
                "keyspace_hits:" + counts.hits(),
                "keyspace_misses:" + counts.misses(),
                "pubsub_channels:" + cache.topics().all(PubSub.Kind.CHANNEL).size(),
                "pubsub_patterns:" + cache.topics().all(PubSub.Kind.PATTERN).size(),
                "total_error_replies:"
                        + counts.byCommand().values().stream()
                                .mapToLong(CacheStats.OfCommand::errors)
                                .sum(),
                "acl_access_denied_cmd:" + counts.refused());
    }

    private static void slowLog(Call call) {
        SlowLog log = call.cache().slowLog();
        switch (call.option(1)) {
            case "len" -> call.reply().number(log.entries().size());
            case "reset" -> {
                log.clear();
                call.reply().ok();
            }
            case "get" -> {
                String invalid = "ERR count should be greater than or equal to -1";
                long count = call.count() > 2 ? call.number(2, invalid) : SLOWLOG_ENTRIES;
                if (count < -1) {
                    throw new CommandError(invalid);
                }
                List<SlowLog.Entry> entries = log.entries().stream()
                        .limit(count < 0 ? Long.MAX_VALUE : count)
                        .toList();
                call.reply().array(entries.size());
                entries.forEach(entry -> write(entry, call.reply()));
            }
            default -> throw CommandError.unknownSubcommand(call);
        }
    }

    private static void write(SlowLog.Entry entry, Reply reply) {
        reply.array(6);
        reply.number(entry.id());
        reply.number(entry.unixSeconds());
        reply.number(entry.micros());
        reply.bulks(entry.args());
        reply.bulk(entry.address());
        reply.bulk(entry.name());
    }

    /** As in Redis with its default {@code latency-monitor-threshold} of 0. */
    private static void latency(Call call) {
        switch (call.option(1)) {
            case "latest", "history" -> call.reply().array(0);
            case "histogram" -> call.reply().map(0);
            case "reset" -> call.reply().number(0);
            default -> throw CommandError.unknownSubcommand(call);
        }
    }
}
