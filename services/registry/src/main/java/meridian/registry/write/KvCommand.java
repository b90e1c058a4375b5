package meridian.registry.write;

import java.util.stream.Stream;
import meridian.access.Permission.Action;
import meridian.base.Bytes;
import meridian.registry.catalog.Keyspace;
import meridian.registry.catalog.KvEntry;
import meridian.registry.catalog.Permissions;
import meridian.registry.catalog.RegistryException;
import meridian.registry.catalog.Stored;

/** An operation on the KV store, with the fields of Consul's transactions. Each verb uses only some of them. */
public record KvCommand(Verb verb, String datacenter, String key, String base64, long flags, long index, String session)
        implements Command {
    /** So that invalidating a session always fits into one write. */
    private static final int LOCKS_MAX = 128;

    public enum Verb {
        SET,
        CAS,
        LOCK,
        UNLOCK,
        DELETE,
        DELETE_CAS,
        DELETE_TREE,
        GET,
        GET_TREE,
        CHECK_INDEX,
        CHECK_SESSION,
        CHECK_NOT_EXISTS
    }

    @Override
    public void apply(Edit edit) {
        authorize(edit.permissions());
        Bytes row = Keyspace.KV.key(datacenter, key);
        long modified = edit.modifyIndex(row);
        KvEntry old =
                edit.catalog().get(KvEntry.class, row).map(Stored::row).orElse(new KvEntry(datacenter, key, 0, 0, ""));
        switch (verb) {
            case SET, CAS -> {
                expect(verb == Verb.SET || modified == index, "failed to set key %s, index is stale");
                put(edit, old.lockIndex(), old.session());
            }
            case LOCK -> lock(edit, old);
            case UNLOCK -> {
                expect(isHolderOf(old), "failed to unlock key %s, lock isn't held, or is held by another session");
                requireSession(edit);
                put(edit, old.lockIndex(), "");
            }
            case DELETE, DELETE_CAS -> {
                expect(
                        verb == Verb.DELETE || modified == 0 || modified == index,
                        "failed to delete key %s, index is stale");
                delete(edit, old);
            }
            case DELETE_TREE -> tree(edit).forEach(entry -> delete(edit, entry));
            case GET -> {
                expect(modified != 0, "key %s doesn't exist");
                outputWithValue(edit, old);
            }
            case GET_TREE ->
                tree(edit)
                        .filter(entry -> edit.permissions().canRead(entry, edit.catalog()))
                        .forEach(entry -> outputWithValue(edit, entry));
            case CHECK_INDEX -> {
                expect(
                        modified != 0 && modified == index,
                        "failed index check for key %s, current modify index " + modified + " != " + index);
                edit.output(row);
            }
            case CHECK_SESSION -> {
                expect(modified != 0 && old.session().equals(session), "failed session check for key %s");
                edit.output(row);
            }
            case CHECK_NOT_EXISTS -> expect(modified == 0, "key %s exists");
        }
    }

    private void authorize(Permissions permissions) {
        if (key.isEmpty() && verb != Verb.DELETE_TREE && verb != Verb.GET_TREE) {
            throw RegistryException.invalid("Missing key name");
        }
        switch (verb) {
            case SET, CAS, LOCK, UNLOCK, DELETE, DELETE_CAS -> permissions.require(Permissions.KEY, Action.WRITE, key);
            case DELETE_TREE -> permissions.requireBelow(Permissions.KEY, Action.WRITE, key);
            case GET, CHECK_INDEX, CHECK_SESSION, CHECK_NOT_EXISTS ->
                permissions.require(Permissions.KEY, Action.READ, key);
            case GET_TREE -> {}
        }
    }

    private void lock(Edit edit, KvEntry old) {
        requireSession(edit);
        expect(
                edit.modifyIndex(Keyspace.LOCK_DELAY.key(datacenter, key)) == 0,
                "failed to lock key %s due to lock delay");
        expect(old.session().isEmpty() || isHolderOf(old), "failed to lock key %s, lock is already held");
        put(edit, old.lockIndex() + (isHolderOf(old) ? 0 : 1), session);
        if (edit.catalog().count(Keyspace.BY_SESSION.key(session)) > LOCKS_MAX) {
            throw RegistryException.invalid("A session can hold at most " + LOCKS_MAX + " locks.");
        }
    }

    private boolean isHolderOf(KvEntry entry) {
        return !session.isEmpty() && entry.session().equals(session);
    }

    private void requireSession(Edit edit) {
        edit.permissions()
                .requireOwner(edit.catalog()
                        .session(datacenter, session)
                        .orElseThrow(() -> RegistryException.failed("invalid session \"" + session + "\""))
                        .row());
    }

    private void put(Edit edit, long lockIndex, String holder) {
        KvEntry entry = new KvEntry(datacenter, key, flags, lockIndex, holder);
        if (edit.put(new KvEntry.Value(datacenter, key, base64))) {
            edit.overwrite(entry);
        } else {
            edit.put(entry);
        }
        edit.output(entry.primaryKey());
    }

    private Stream<KvEntry> tree(Edit edit) {
        return edit.catalog().rows(KvEntry.class, Keyspace.KV.prefix(datacenter, key));
    }

    private static void outputWithValue(Edit edit, KvEntry entry) {
        edit.output(entry.primaryKey());
        edit.output(entry.valueKey());
    }

    static void delete(Edit edit, KvEntry entry) {
        edit.delete(entry.primaryKey());
        edit.delete(entry.valueKey());
    }

    private void expect(boolean condition, String message) {
        if (!condition) {
            throw RegistryException.conflict(message.formatted("\"" + key + "\""));
        }
    }
}
