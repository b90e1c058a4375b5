package meridian.cli;

import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.RangeRequest;
import java.util.concurrent.Callable;
import meridian.command.ClusterCommand;
import meridian.command.ClusterConnection;
import meridian.command.ExitCode;
import meridian.command.Text;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        description = "Compacts the history before a revision.",
        footer = {"", "Examples:", "  meridian compact            all history up to now", "  meridian compact 4711"})
final class CompactCommand extends ClusterCommand implements Callable<Integer> {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "REVISION",
            description = "The oldest revision to keep (default: the current one).")
    private long revision;

    @Override
    public Integer call() {
        return remote.with(session -> {
            long target = revision > 0 ? revision : newest(session);
            session.keys()
                    .compact(CompactionRequest.newBuilder().setRevision(target).build());
            screen.print("Compacted up to revision " + target + ".");
            return ExitCode.OK;
        });
    }

    /** Each shard has its own revision, so the read must cover all keys. */
    private static long newest(ClusterConnection session) {
        return session.keys()
                .range(RangeRequest.newBuilder()
                        .setKey(Text.bytes("\0"))
                        .setRangeEnd(Text.bytes("\0"))
                        .setCountOnly(true)
                        .build())
                .getHeader()
                .getRevision();
    }
}
