package meridian.registry.write;

import meridian.registry.catalog.Check;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.KvEntry;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Session;
import meridian.registry.catalog.Stored;

/** Changes of sessions. */
public sealed interface SessionCommand extends Command {
    record CreateSession(Session session) implements SessionCommand {
        @Override
        public void apply(Edit edit) {
            edit.permissions().requireOwner(session);
            boolean readable = session.checks()
                    .allMatch(ref -> ref.id().equals(Check.LIVENESS)
                            || edit.catalog()
                                    .check(ref)
                                    .filter(check -> edit.permissions().canRead(check.row(), edit.catalog()))
                                    .isPresent());
            if (!readable) {
                throw RegistryException.failed("A check of the session is missing");
            }
            edit.catalog().invalidation(session).ifPresent(reason -> {
                throw RegistryException.failed(reason);
            });
            edit.put(session);
        }
    }

    /** Writes nothing. The leader restarts the TTL of each session that a write returns. */
    record RenewSession(String datacenter, String id) implements SessionCommand {
        @Override
        public void apply(Edit edit) {
            Session session = edit.catalog()
                    .session(datacenter, id)
                    .orElseThrow(() -> RegistryException.notFound("Session id '" + id + "' not found"))
                    .row();
            edit.permissions().requireOwner(session);
            edit.output(session.primaryKey());
        }
    }

    /** Releases or deletes its keys, and starts their lock delay. */
    record DestroySession(String datacenter, String id) implements SessionCommand {
        @Override
        public void apply(Edit edit) {
            edit.catalog().session(datacenter, id).map(Stored::row).ifPresent(session -> {
                edit.permissions().requireOwner(session);
                edit.catalog()
                        .rows(KvEntry.class, Keyspace.BY_SESSION.key(id))
                        .forEach(entry -> release(edit, session, entry));
                edit.delete(session.primaryKey());
            });
        }

        private void release(Edit edit, Session session, KvEntry entry) {
            if (session.deletesKeys()) {
                KvCommand.delete(edit, entry);
            } else {
                edit.put(new KvEntry(datacenter, entry.key(), entry.flags(), entry.lockIndex(), ""));
            }
            if (session.lockDelayMillis() > 0) {
                edit.put(new KvEntry.LockDelay(datacenter, entry.key(), session.lockDelayMillis()));
            }
        }
    }

    /** Ends the lock delay of a key. Only the leader sends it. */
    record EndLockDelay(KvEntry.LockDelay delay) implements SessionCommand {
        @Override
        public void apply(Edit edit) {
            edit.delete(delay.primaryKey());
        }
    }
}
