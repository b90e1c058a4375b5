package meridian.cli;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import meridian.api.AuditApi;
import meridian.base.Machine;
import meridian.command.ClusterConnection;
import meridian.command.DurationConverter;
import meridian.command.Failure;
import meridian.command.Output;
import meridian.command.RemoteCommand;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        description = "Shows the audit logs of all nodes.",
        footer = {"", "Examples:", "  meridian audit --since 1h", "  meridian audit --of anna --refused --output json"})
final class AuditCommand extends RemoteCommand {
    @Option(names = "--of", paramLabel = "NAME", description = "Only entries of this user.")
    private @Nullable String user;

    @Option(
            names = "--since",
            paramLabel = "WHEN",
            description = "Only entries newer than this: 30s, 15m, 2h, 7d, or a time such as 2026-01-31T12:00:00Z.")
    private @Nullable String since;

    @Option(names = "--refused", description = "Only denied requests.")
    private boolean refused;

    @Option(names = "--limit", paramLabel = "N", description = "Show only this many, the newest (default: 1000).")
    private int limit = 1000;

    @Mixin
    private final Output output = new Output(screen);

    @Override
    protected void run(ClusterConnection cluster) {
        long begin = since == null ? 0 : parse(since);
        List<AuditApi.AuditRecord> entries = new ArrayList<>();
        Set<String> missing = new TreeSet<>();
        String next = "";
        do {
            AuditApi.AuditRecords page = AuditApi.LIST.send(
                    cluster, new AuditApi.Filter(user, refused ? "refused" : null, begin, AuditApi.PAGE_MAX, next));
            page.entries().stream()
                    .filter(entry -> user == null || entry.user().equals(user))
                    .forEach(entries::add);
            missing.addAll(page.missing());
            next = page.next().equals(next) ? "" : page.next();
        } while (!next.isEmpty() && entries.size() < limit);
        output.table(
                "TIME NODE USER FROM ACTION OUTCOME ABOUT REASON",
                entries.subList(0, Math.clamp(limit, 0, entries.size())).reversed(),
                entry -> List.of(
                        Instant.ofEpochMilli(entry.at()),
                        entry.node(),
                        entry.user(),
                        entry.from(),
                        entry.action(),
                        entry.outcome(),
                        entry.target(),
                        entry.reason()));
        missing.forEach(node -> screen.remark("The entries of " + node + " are missing, since it has not responded."));
    }

    /** Returns Unix milliseconds. */
    private static long parse(String text) {
        try {
            return DurationConverter.parse(text)
                    .map(ago -> Machine.clock().unixMillis() - ago.toMillis())
                    .orElseGet(() -> Instant.parse(text).toEpochMilli());
        } catch (DateTimeException | ArithmeticException e) {
            throw new Failure(
                    "--since '" + text + "' is neither a duration such as 15m nor a time such as 2026-01-31T12:00:00Z.",
                    e);
        }
    }
}
