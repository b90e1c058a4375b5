package meridian.store.apply;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.raft.Command;
import meridian.store.log.CommandResult;
import meridian.store.log.ResultCodec;
import meridian.store.rocks.BatchBuilder;
import meridian.store.rocks.ColumnFamily;

/**
 * The sessions while one entry is applied. The limits here decide results, so they are part of the replicated rules and
 * not of the configuration.
 */
public final class DedupOverlay {
    /** The least recently used session is evicted when one more is opened. */
    static final int SESSIONS_MAX = 1024;

    /** When a session has more unsettled results than this, the oldest is dropped and counts as settled. */
    static final int RESULTS_PER_SESSION_MAX = 65_536;

    /** For a larger result, only its existence is recorded. */
    public static final int RESULT_BYTES_MAX = 1024;

    private static final Bytes EXPIRED = ResultCodec.NUMBER.encode(new CommandResult.SessionExpired<>());
    private static final Bytes FORGOTTEN = ResultCodec.NUMBER.encode(new CommandResult.Forgotten<>());

    private final DedupSessions sessions;
    private final BatchBuilder batch;
    private final long index;
    private final DedupSession.Row row;
    private final ByteWriter rowResults = new ByteWriter(256);
    private final Set<DedupSession> changed = new LinkedHashSet<>();

    public DedupOverlay(DedupSessions sessions, BatchBuilder batch, long index) {
        this.sessions = sessions;
        this.batch = batch;
        this.index = index;
        this.row = new DedupSession.Row(index);
    }

    /** Executes the command unless it is a duplicate, and returns its result. */
    public Bytes once(Command command, CommandRunner runner) {
        if (command.session() == Command.NO_SESSION) {
            return runner.run(command.body());
        }
        Optional<DedupSession> session = sessions.get(command.session());
        return session.isPresent() ? once(session.get(), command, runner) : EXPIRED;
    }

    private Bytes once(DedupSession session, Command command, CommandRunner runner) {
        session.use(index);
        changed.add(session);
        settle(session, command.settledBelow());
        if (session.hasSettled(command.number())) {
            return EXPIRED;
        }
        return session.result(command.number()).orElseGet(() -> {
            Bytes response = runner.run(command.body());
            keep(session, command.number(), response);
            return response;
        });
    }

    private void keep(DedupSession session, long number, Bytes response) {
        Bytes result = response.length() <= RESULT_BYTES_MAX ? response : FORGOTTEN;
        session.keep(number, result, row);
        rowResults.varint(session.id()).varint(number).bytes(result);
        if (session.resultCount() > RESULTS_PER_SESSION_MAX) {
            settle(session, session.oldestNumber() + 1);
        }
    }

    private void settle(DedupSession session, long below) {
        List<DedupSession.Row> emptied = session.settle(below);
        for (DedupSession.Row each : emptied) {
            batch.delete(ColumnFamily.SESSIONS, DedupSessions.resultsKey(each.index()));
        }
    }

    /** The session that was opened with the nonce. */
    Optional<Long> find(long nonce) {
        return sessions.all().stream()
                .filter(session -> session.nonce() == nonce)
                .map(DedupSession::id)
                .findFirst();
    }

    long open(long id, long nonce) {
        if (sessions.all().size() >= SESSIONS_MAX) {
            sessions.all().stream()
                    .min(Comparator.comparingLong(DedupSession::usedAt).thenComparingLong(DedupSession::id))
                    .ifPresent(oldest -> close(oldest.id()));
        }
        DedupSession session = new DedupSession(id, nonce);
        session.use(index);
        sessions.add(session);
        changed.add(session);
        return id;
    }

    long close(long id) {
        sessions.get(id).ifPresent(session -> {
            settle(session, Long.MAX_VALUE);
            sessions.remove(session);
            changed.add(session);
        });
        return id;
    }

    /** Puts what this entry changed into its batch. */
    public void finish() {
        for (DedupSession session : changed) {
            byte[] key = DedupSessions.sessionKey(session.id());
            if (sessions.get(session.id()).isPresent()) {
                batch.put(ColumnFamily.SESSIONS, key, session.encode());
            } else {
                batch.delete(ColumnFamily.SESSIONS, key);
            }
        }
        if (!row.isEmpty()) {
            batch.put(ColumnFamily.SESSIONS, DedupSessions.resultsKey(index), rowResults.toArray());
        }
    }
}
