package meridian.cli;

import io.etcd.jetcd.api.CompactionRequest;
import io.etcd.jetcd.api.RangeRequest;
import meridian.command.ClusterConnection;
import meridian.command.RemoteCommand;
import meridian.command.Text;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        description = "Compacts the history before a revision.",
        footer = {"", "Examples:", "  meridian compact            all history up to now", "  meridian compact 4711"})
final class CompactCommand extends RemoteCommand {
    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "REVISION",
            description = "The oldest revision to keep (default: the current one).")
    private long revision;

    @Override
    protected void run(ClusterConnection session) {
        long target = revision > 0 ? revision : newest(session);
        session.keys()
                .compact(CompactionRequest.newBuilder().setRevision(target).build());
        screen.print("Compacted up to revision " + target + ".");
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
