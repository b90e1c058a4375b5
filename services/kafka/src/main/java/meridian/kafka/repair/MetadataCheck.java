package meridian.kafka.repair;

import static meridian.server.Refusal.Code.REFUSED;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import meridian.base.Disk;
import meridian.kafka.repair.LogScan.Flaw;
import meridian.server.Json;
import meridian.server.Refusal;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.raft.VoterSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the KRaft metadata log before Kafka opens it. A controller that has lost entries must not vote: together with
 * one that lags, it would elect a leader without them. So it starts only once the others have a leader, and then
 * fetches the whole log.
 */
public final class MetadataCheck {
    public static final PartitionId PARTITION =
            new PartitionId("__cluster_metadata", Uuid.METADATA_TOPIC_ID.toString(), 0);

    private static final Logger LOG = LoggerFactory.getLogger(MetadataCheck.class);
    private static final Pattern SNAPSHOT = Pattern.compile("(0\\d{19})-(\\d{10})\\.checkpoint");
    private static final int VOTERS_BYTES_MAX = 4096;
    private static final String VOTE = "quorum-state";

    private final Disk disk;
    private final LogFolder files;

    /**
     * What the cluster's store says about a node's metadata log. It reveals a log that is valid, but older than it was.
     *
     * @param directory the id of the broker's folder. The mark means nothing for another one
     * @param end the log had all entries before this offset, and they were committed
     * @param lossAccepted whether the operator allows a start with what is left of it
     */
    public record Mark(String directory, long end, boolean lossAccepted) {
        public static final Mark NONE = new Mark("", 0, false);
    }

    public MetadataCheck(Disk disk, Path folder) {
        this.disk = disk;
        this.files = new LogFolder(disk, folder.resolve(PARTITION.toString()));
    }

    /**
     * Returns the damage of the log, also from an earlier start.
     *
     * @param othersHaveLeader asks the other controllers, and may block
     * @throws Refusal if Kafka must not start yet
     */
    public Optional<Damage> run(Mark mark, BooleanSupplier othersHaveLeader, long nowMillis) {
        // Kafka writes these two files again.
        Checkpoint.deleteIfMalformed(disk, files.path().resolve(LogFolder.EPOCHS), Checkpoint.OF_EPOCHS);
        if (!files.text(LogFolder.TOPIC_ID).equals(LogFolder.topicIdText(PARTITION.topicId()))) {
            disk.delete(files.path().resolve(LogFolder.TOPIC_ID));
        }
        Optional<Flaw> flaw = findFlaw(mark.end);
        if (flaw.isEmpty()) {
            return files.damage();
        }
        if (othersHaveLeader.getAsBoolean()) {
            LOG.warn("The metadata log is damaged, and is fetched again: {}", flaw.get());
            files.save(new Damage(Damage.State.FETCHING, Damage.NO_SEGMENT, 0, Integer.MAX_VALUE, nowMillis));
            files.setAllAside();
        } else if (mark.lossAccepted) {
            LOG.warn("Starting with what is left of the metadata log: {}", flaw.get());
            files.cutAt(flaw.get());
            files.forgetDamage();
            if (!hasValidVote()) {
                disk.delete(files.path().resolve(VOTE));
            }
        } else {
            throw new Refusal(
                    REFUSED,
                    "its metadata log is damaged (" + flaw.get() + "). It is fetched again once the other"
                            + " controllers have a leader. If they are no majority,"
                            + " see \"Damaged files\" in the Kafka reference");
        }
        return files.damage();
    }

    /**
     * Replaces the voters of the quorum, without the consent of the present ones. Kafka uses the last set of voters in its log, also one
     * that is not committed. It gets a segment of its own, so that the change is atomic.
     */
    public void appendVoters(VoterSet voters, long nowMillis) {
        LogReader reader = new LogReader(files, Integer.MAX_VALUE, _ -> {});
        LogScan log = reader.from(0);
        if (log.flaw() != null) {
            files.cutAt(log.flaw());
        }
        long end = log.end();
        int epoch = reader.lastEpoch();
        for (Path file : disk.list(files.path())) {
            Matcher name = SNAPSHOT.matcher(String.valueOf(file.getFileName()));
            if (name.matches() && Long.parseLong(name.group(1)) >= end) {
                end = Long.parseLong(name.group(1));
                epoch = Math.max(epoch, Integer.parseInt(name.group(2)));
            }
        }
        ByteBuffer batch = MemoryRecords.withVotersRecord(
                        end, nowMillis, epoch, ByteBuffer.allocate(VOTERS_BYTES_MAX), voters.toVotersRecord((short) 0))
                .buffer();
        byte[] bytes = new byte[batch.remaining()];
        batch.get(bytes);
        disk.replace(files.file(end, LogFolder.LOG), bytes);
    }

    private Optional<Flaw> findFlaw(long committed) {
        LogReader reader = new LogReader(files, files.latestEpoch(), _ -> {});
        long snapshotEnd = 0;
        Optional<Path> snapshot = Optional.empty();
        for (Path file : disk.list(files.path())) {
            Matcher name = SNAPSHOT.matcher(String.valueOf(file.getFileName()));
            if (name.matches()) {
                snapshotEnd = Long.parseLong(name.group(1));
                snapshot = Optional.of(file);
            }
        }
        // A snapshot from the leader can be ahead of the log.
        long expected = snapshotEnd >= committed ? 0 : committed;
        Optional<Flaw> ofLog = reader.from(0).damage(new LogScan.Recorded(0, expected, true));
        if (ofLog.isPresent()) {
            return ofLog;
        }
        if (snapshot.isPresent() && !reader.isIntact(snapshot.get())) {
            return Optional.of(Flaw.atEnd(snapshot.get().getFileName() + " is unreadable"));
        }
        if (!files.segments().isEmpty() && files.segments().first() > snapshotEnd) {
            return Optional.of(
                    Flaw.atEnd("the entries before offset " + files.segments().first() + " are missing"));
        }
        return hasValidVote() ? Optional.empty() : Optional.of(Flaw.atEnd(VOTE + " is unreadable"));
    }

    private boolean hasValidVote() {
        try {
            return !disk.exists(files.path().resolve(VOTE))
                    || Json.read(files.text(VOTE)).has("data_version");
        } catch (IOException _) {
            return false;
        }
    }
}
