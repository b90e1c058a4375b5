package meridian.postgres.verify;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongPredicate;
import meridian.base.Disk;
import meridian.base.Poll;
import meridian.postgres.failover.Position;
import meridian.postgres.server.DataDirectory;
import meridian.postgres.server.PostgresException;
import meridian.postgres.server.Server;
import meridian.postgres.server.SqlSession;

/**
 * Checks a running replica for damage. A checksum reveals a changed page, but not a missing one: PostgreSQL reads a shortened file as a
 * smaller table. So the replica lists what it lacks, and asks the others whether they have it.
 *
 * <p>A page is missing if another replica has had it since an LSN that this one has passed. Only a truncation or a drop explains that. The
 * other replica has executed those too once it has reached this one's position, and a dropped relation is not in the catalog.
 */
public final class Verifier {
    private static final Duration CHECKPOINT_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration PEER_CHECKPOINT_TIMEOUT = Duration.ofSeconds(3);

    /** How long a suspicion waits for the other replica to reach this one's position. */
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

    private static final String SHARED_TABLESPACE = "1664";

    private final DataDirectory data;
    private final DataFiles files;

    /** Empty unless a recovery has run since the last check with a result. */
    private volatile Map<String, Long> sizesBeforeRecovery = Map.of();

    /**
     * What a replica lacks.
     *
     * @param lsn up to which it had replayed the WAL before it listed the sizes
     * @param redo up to which it had written all pages before it found the zero ones
     * @param transaction the oldest one that had not ended at that checkpoint
     * @param urgent whether the other replica should write its pages to disk first
     */
    public record Question(
            Map<String, Long> sizes,
            long lsn,
            List<DataFiles.Pages> zero,
            long redo,
            int transaction,
            boolean urgent) {}

    /**
     * What another replica has.
     *
     * @param position which it had reached before it read its files; unknown unless it is the primary or follows it
     * @param commits the number of commits before {@code transaction} in each file
     */
    public record Answer(Position position, List<DataFiles.Pages> pages, int transaction, Map<String, Long> commits) {}

    /** The last checkpoint of a primary, or restartpoint of a standby. */
    private record Checkpoint(long redo, int oldestTransaction) {}

    public Verifier(DataDirectory data, Disk disk) {
        this.data = data;
        this.files = new DataFiles(data.folder().resolve("data"), disk);
    }

    /**
     * Notes the sizes of the files before the server starts. Its recovery extends a shortened file with zeros, and the next check reads
     * those pages whatever its limit is.
     */
    public void beforeRecovery() {
        if (sizesBeforeRecovery.isEmpty()) {
            sizesBeforeRecovery = files.sizes();
        }
    }

    /**
     * The result of a check.
     *
     * @param unconfirmed pages with a wrong checksum, for {@link #confirm}
     * @param peers the number of replicas that have confirmed that nothing is missing
     * @param undecided whether a replica has pages that this one lacks, but is too far behind to prove that they are missing
     */
    public record Result(
            Optional<Corruption> missing, List<DataFiles.Pages> unconfirmed, int peers, boolean undecided) {}

    /**
     * Reads pages, and compares the files with those of the other replicas.
     *
     * @param proceed limits the pages as for {@link DataFiles#scan}
     * @param peers returns the answers by node
     */
    public Result check(
            long epoch, LongPredicate proceed, boolean urgent, Function<Question, Map<String, Answer>> peers) {
        Checkpoint checkpoint = checkpoint();
        DataFiles.Scan scan = files.scan(proceed);
        Map<String, Long> before = sizesBeforeRecovery;
        if (!before.isEmpty()) {
            scan = files.scanGrowth(before).and(scan);
        }
        Result result = compare(epoch, checkpoint, scan, urgent, peers);
        if (result.missing.isPresent()) {
            // A truncation may have been under way on one of the two.
            result = compare(epoch, checkpoint, scan, urgent, peers);
        }
        if (!result.undecided) {
            sizesBeforeRecovery = Map.of();
        }
        return result;
    }

    private Result compare(
            long epoch,
            Checkpoint checkpoint,
            DataFiles.Scan scan,
            boolean urgent,
            Function<Question, Map<String, Answer>> peers) {
        long before = lsn();
        Question question =
                new Question(files.sizes(), before, scan.zero(), checkpoint.redo, checkpoint.oldestTransaction, urgent);
        Position after = new Position(epoch, lsn());
        SortedMap<String, String> proven = new TreeMap<>();
        Set<String> agreeing = new HashSet<>();
        boolean decided = Poll.until(CATCH_UP_TIMEOUT, () -> {
            Map<String, Answer> answers = peers.apply(question);
            answers.forEach((node, answer) -> {
                Optional<String> lacking = lacking(answer);
                if (lacking.isEmpty()) {
                    agreeing.add(node);
                } else if (!answer.position.isBefore(after)) {
                    proven.put(node, lacking.get());
                }
            });
            return !proven.isEmpty() || agreeing.containsAll(answers.keySet());
        });
        return new Result(corruption(proven), scan.invalid(), agreeing.size(), !decided);
    }

    /** @param proven what this replica lacks, by the node that has it */
    private static Optional<Corruption> corruption(SortedMap<String, String> proven) {
        if (proven.isEmpty()) {
            return Optional.empty();
        }
        String reason = "it lacks " + proven.firstEntry().getValue() + ", which " + proven.firstKey() + " has";
        return Optional.of(new Corruption(Corruption.Kind.INCOMPLETE, reason, List.copyOf(proven.keySet())));
    }

    private Optional<String> lacking(Answer answer) {
        for (DataFiles.Pages page : answer.pages) {
            if (files.lacks(page) && isInCatalog(DataFiles.Relation.of(page.file()))) {
                return Optional.of(page.toString());
            }
        }
        Map<String, Long> own = files.commitsBefore(answer.transaction);
        return answer.commits.keySet().stream()
                .filter(file -> own.getOrDefault(file, 0L) < answer.commits.getOrDefault(file, 0L))
                .map(file -> "commits in " + file)
                .findFirst();
    }

    private boolean isInCatalog(DataFiles.Relation relation) {
        try {
            if (relation.database().isEmpty()) {
                return isInCatalog("postgres", SHARED_TABLESPACE, relation);
            }
            // A limit of -2 marks a database that is being dropped.
            List<List<String>> databases = query(
                    "postgres",
                    "SELECT datname, datallowconn FROM pg_database WHERE datconnlimit <> -2 AND oid = "
                            + relation.database());
            if (databases.isEmpty()) {
                return false;
            }
            String name = databases.getFirst().getFirst();
            return databases.getFirst().getLast().equals("t")
                    ? isInCatalog(name, "0", relation)
                    : name.equals("template0");
        } catch (PostgresException e) {
            if (e.isCorruption()) {
                return true;
            }
            throw e;
        }
    }

    private boolean isInCatalog(String database, String tablespace, DataFiles.Relation relation) {
        return !query(
                        database,
                        "SELECT 1 WHERE pg_catalog.pg_filenode_relation('%s', '%s') IS NOT NULL"
                                .formatted(tablespace, relation.number()))
                .isEmpty();
    }

    /** Answers another replica's question. The server need not be running. */
    public Answer answer(Question question, Position position) {
        List<DataFiles.Pages> tails = files.beyond(question.sizes);
        if (question.urgent && tails.stream().anyMatch(files::lacks)) {
            try (SqlSession sql = data.session("postgres", PEER_CHECKPOINT_TIMEOUT)) {
                sql.rows("CHECKPOINT");
            } catch (PostgresException _) {
                // The pages that are already on disk still count.
            }
        }
        int own = checkpoint().oldestTransaction;
        int transaction = own - question.transaction < 0 ? own : question.transaction;
        List<DataFiles.Pages> pages = new ArrayList<>(files.withContentSince(question.lsn, tails));
        pages.addAll(files.withContentSince(question.redo, question.zero));
        return new Answer(position, pages, transaction, files.commitsBefore(transaction));
    }

    /** A page may have been read while it was written, or be torn by a power loss. After a checkpoint neither is the case any more. */
    public Optional<Corruption> confirm(List<DataFiles.Pages> invalid, boolean primary) {
        if (invalid.stream().noneMatch(files::isInvalid)) {
            return Optional.empty();
        }
        try (SqlSession own = data.session("postgres", CHECKPOINT_TIMEOUT);
                SqlSession upstream = data.primarySession(CHECKPOINT_TIMEOUT)) {
            SqlSession first = primary ? own : upstream;
            first.rows("CHECKPOINT");
            String reached = "redo_lsn >= '" + first.value("SELECT redo_lsn FROM pg_control_checkpoint()")
                    + "' FROM pg_control_checkpoint()";
            BooleanSupplier restartpoint = () -> {
                own.rows("CHECKPOINT");
                return own.holds(reached);
            };
            if (!primary && !Poll.until(CHECKPOINT_TIMEOUT, restartpoint)) {
                throw new PostgresException("the standby has not reached the primary's checkpoint");
            }
        }
        return invalid.stream()
                .filter(pages ->
                        files.isInvalid(pages) && !Poll.until(Duration.ofMillis(100), () -> !files.isInvalid(pages)))
                .map(pages ->
                        new Corruption(Corruption.Kind.UNREADABLE, pages + " has a wrong checksum, or cannot be read"))
                .findFirst();
    }

    private Checkpoint checkpoint() {
        Map<String, String> control = data.control();
        // After a shutdown no transaction is active, and the first value is 0.
        String active = control.getOrDefault("Latest checkpoint's oldestActiveXID", "0");
        String next = control.getOrDefault("Latest checkpoint's NextXID", "0:0");
        return new Checkpoint(
                Position.parseLsn(control.getOrDefault("Latest checkpoint's REDO location", "0/0")),
                Integer.parseUnsignedInt(active.equals("0") ? next.substring(next.indexOf(':') + 1) : active));
    }

    /** Returns how far the server has flushed the WAL, or replayed it if it is a standby. */
    public long lsn() {
        return Position.parseLsn(query(
                        "postgres",
                        "SELECT CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_flush_lsn() END")
                .getFirst()
                .getFirst());
    }

    private List<List<String>> query(String database, String sql) {
        try (SqlSession session = data.session(database, Server.QUERY_TIMEOUT)) {
            return session.rows(sql);
        }
    }
}
