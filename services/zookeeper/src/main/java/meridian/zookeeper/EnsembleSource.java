package meridian.zookeeper;

import static meridian.server.Refusal.Code.INVALID;
import static meridian.server.Refusal.Code.REFUSED;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Formats;
import meridian.base.Poll;
import meridian.base.SplitMix;
import meridian.cluster.ResidencyTable;
import meridian.cluster.ResourceId;
import meridian.component.BackupSource;
import meridian.server.Refusal;

/** ZooKeeper in backups: one snapshot in ZooKeeper's own format. */
record EnsembleSource(RunningZooKeeper zookeeper, Ensembles ensembles, ServerFolder folder, String self)
        implements BackupSource {
    static final String KIND = "zookeeper";
    private static final String NAME = "znodes";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int RECORD_BYTES_MIN = 64;
    private static final int RECORD_BYTES_MAX = 4 << 10;
    private static final int BOUNDARY_MASK = 0xff;

    @Override
    public ResourceId resourceOf(String item) {
        return ResidencyTable.WHOLE_CLUSTER;
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public void backUp(Items items) throws InterruptedException, ExecutionException {
        if (ensembles.current().isEmpty()) {
            return;
        }
        ServerProcess server = zookeeper.awaitServing();
        Item item = items.begin(NAME);
        Path file = folder.root().resolve("backup.snapshot");
        try {
            ServerApi.Report state =
                    server.call(ServerApi.SNAPSHOT, file.toString(), TIMEOUT).get();
            item.write(new ByteWriter(Long.BYTES).u64(state.zxid()).toArray());
            folder.disk().copy(file, piece -> split(piece, item));
            item.finish(Formats.count(state.znodes(), "znode") + " at zxid 0x" + Long.toHexString(state.zxid()));
        } finally {
            folder.disk().delete(file);
        }
    }

    /** A record ends where its last eight bytes have a certain hash, so that a new znode does not shift all later records. */
    private static void split(byte[] piece, Records out) {
        long window = 0;
        for (int start = 0, end = 1; end <= piece.length; end++) {
            window = window << Byte.SIZE | Byte.toUnsignedLong(piece[end - 1]);
            if (end == piece.length
                    || end - start
                            >= ((SplitMix.mix(window) & BOUNDARY_MASK) == 0 ? RECORD_BYTES_MIN : RECORD_BYTES_MAX)) {
                out.write(Arrays.copyOfRange(piece, start, end));
                start = end;
            }
        }
    }

    @Override
    public boolean exists(String name) {
        Refusal.unless(
                name.equals(NAME),
                INVALID,
                "A cluster has one ZooKeeper, so it cannot be restored under another name.");
        return ensembles.current().isPresent();
    }

    /** Returns when the other servers have the znodes too. */
    @Override
    public void restore(String name, Iterator<byte[]> records) {
        folder.importSnapshot(new ByteReader(records.next()).u64(), records);
        Optional<String> before = ensembles.current().map(Ensemble::secret);
        ensembles.recover(self);
        Refusal.unless(
                Poll.until(
                        TIMEOUT,
                        () -> ensembles
                                .current()
                                .filter(now -> !before.equals(Optional.of(now.secret()))
                                        && now.membership().version() > 0
                                        && now.membership().voters().equals(ensembles.wantedVoters(now)))
                                .isPresent()),
                REFUSED,
                "ZooKeeper did not start: see meridian status.");
    }
}
