package meridian.store.log;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import meridian.access.Access;
import meridian.access.AccessChange;
import meridian.access.AccessCodec;
import meridian.access.Caller;
import meridian.base.Address;
import meridian.base.ByteReader;
import meridian.base.ByteReader.Malformed;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.raft.UnstartedMember;
import meridian.store.Store;
import meridian.store.Transaction;

/**
 * Command encoding. The first byte is the format version, the second the command tag. Entries are long-lived and must
 * stay readable, so a tag never changes its meaning.
 */
public final class StoreCodec {
    private static final int VERSION = 1;

    private static final int TRANSACT = 1;
    private static final int COMPACT = 2;
    private static final int GRANT_LEASE = 3;
    private static final int REVOKE_LEASE = 4;
    private static final int EXPIRE_LEASES = 5;
    private static final int OPEN_SESSION = 6;
    private static final int CLOSE_SESSION = 7;
    private static final int CHANGE_ALARM = 8;
    private static final int SET_QUOTA = 9;
    private static final int CHANGE_ACCESS = 10;
    private static final int ON_BEHALF = 11;
    private static final int ADD_MEMBER = 12;
    private static final int FORGET_MEMBER = 13;
    private static final int RAISE_FEATURE_LEVEL = 14;
    private static final int CHANGE_CATALOGUE = 15;
    private static final int ADOPT_ACCESS = 16;
    private static final int SHARD = 17;
    private static final int CHECKSUM = 18;

    private static final int ALARM_RAISE = 1;
    private static final int ALARM_CLEAR = 2;
    private static final int ALARM_LIST = 3;

    private StoreCodec() {}

    public static Bytes encode(StoreCommand command) {
        ByteWriter writer = new ByteWriter(capacity(command)).u8(VERSION);
        write(writer, command);
        return Bytes.wrap(writer.toArray());
    }

    private static void write(ByteWriter writer, StoreCommand command) {
        switch (command) {
            case StoreCommand.Transact(Transaction transaction) ->
                TransactionCodec.write(writer.u8(TRANSACT), transaction);
            case StoreCommand.Shard(ShardCommand<?> inner) -> ShardCodec.write(writer.u8(SHARD), inner);
            case StoreCommand.Checksum(long rate) -> writer.u8(CHECKSUM).varint(rate);
            case StoreCommand.Compact(long revision) -> writer.u8(COMPACT).varint(revision);
            case StoreCommand.GrantLease(long id, long seconds) ->
                writer.u8(GRANT_LEASE).varint(id).varint(seconds);
            case StoreCommand.RevokeLease(long id) -> writer.u8(REVOKE_LEASE).varint(id);
            case StoreCommand.ExpireLeases expire -> writeExpiry(writer.u8(EXPIRE_LEASES), expire);
            case StoreCommand.OpenSession(long nonce) -> writer.u8(OPEN_SESSION).u64(nonce);
            case StoreCommand.CloseSession(long session) ->
                writer.u8(CLOSE_SESSION).varint(session);
            case StoreCommand.ChangeAlarm(Store.AlarmChange change) -> writeChange(writer.u8(CHANGE_ALARM), change);
            case StoreCommand.SetQuota(NodeId node, long bytes) ->
                writer.u8(SET_QUOTA).text(node.name()).varint(bytes);
            case StoreCommand.AddMember(UnstartedMember member) -> writeUnstarted(writer.u8(ADD_MEMBER), member);
            case StoreCommand.ForgetMember(Address peer) ->
                writer.u8(FORGET_MEMBER).text(peer.toString());
            case StoreCommand.RaiseFeatureLevel(int level) ->
                writer.u8(RAISE_FEATURE_LEVEL).varint(level);
            case StoreCommand.ChangeCatalogue(long expectedVersion, SortedMap<Bytes, Bytes> rows) ->
                writer.u8(CHANGE_CATALOGUE)
                        .varint(expectedVersion)
                        .list(rows.entrySet(), row -> writer.bytes(row.getKey()).bytes(row.getValue()));
            case StoreCommand.AdoptAccess(Access access) -> AccessCodec.writeAll(writer.u8(ADOPT_ACCESS), access);
            case StoreCommand.ChangeAccess(AccessChange change) ->
                AccessCodec.writeChange(writer.u8(CHANGE_ACCESS), change);
            case StoreCommand.OnBehalf(Caller caller, StoreCommand inner) -> {
                AccessCodec.writeCaller(writer.u8(ON_BEHALF), caller);
                write(writer, inner);
            }
        }
    }

    /** @throws Malformed if the bytes are not a command */
    public static StoreCommand decode(Bytes bytes) {
        ByteReader reader = new ByteReader(bytes.array());
        int version = reader.u8();
        if (version != VERSION) {
            throw new Malformed("a command of format " + version + " where " + VERSION + " is known");
        }
        StoreCommand command = read(reader);
        if (reader.hasMore()) {
            throw new Malformed("a command that goes on after its end at " + reader.position());
        }
        return command;
    }

    private static StoreCommand read(ByteReader reader) {
        int tag = reader.u8();
        return switch (tag) {
            case TRANSACT -> new StoreCommand.Transact(TransactionCodec.read(reader));
            case CHECKSUM -> new StoreCommand.Checksum(reader.varint());
            case COMPACT -> new StoreCommand.Compact(reader.varint());
            case GRANT_LEASE -> new StoreCommand.GrantLease(reader.varint(), reader.varint());
            case REVOKE_LEASE -> new StoreCommand.RevokeLease(reader.varint());
            case EXPIRE_LEASES -> readExpiry(reader);
            case OPEN_SESSION -> new StoreCommand.OpenSession(reader.u64());
            case CLOSE_SESSION -> new StoreCommand.CloseSession(reader.varint());
            case CHANGE_ALARM -> new StoreCommand.ChangeAlarm(readChange(reader));
            case SET_QUOTA -> new StoreCommand.SetQuota(readNode(reader), reader.varint());
            case ADD_MEMBER -> new StoreCommand.AddMember(readUnstarted(reader));
            case FORGET_MEMBER -> new StoreCommand.ForgetMember(readAddress(reader));
            case RAISE_FEATURE_LEVEL -> new StoreCommand.RaiseFeatureLevel((int) reader.varint());
            case CHANGE_CATALOGUE -> new StoreCommand.ChangeCatalogue(reader.varint(), readRows(reader));
            case ADOPT_ACCESS -> new StoreCommand.AdoptAccess(AccessCodec.readAll(reader));
            case CHANGE_ACCESS -> new StoreCommand.ChangeAccess(AccessCodec.readChange(reader));
            case SHARD -> new StoreCommand.Shard(ShardCodec.read(reader));
            case ON_BEHALF -> readBehalf(reader);
            default -> throw new Malformed("an unknown command " + tag);
        };
    }

    /** Transactions are most of the traffic: presize the buffer for their keys and values. */
    private static int capacity(StoreCommand command) {
        return switch (command) {
            case StoreCommand.Transact(Transaction transaction) -> 16 + TransactionCodec.estimate(transaction);
            case StoreCommand.OnBehalf(Caller _, StoreCommand inner) -> 32 + capacity(inner);
            case StoreCommand.Shard(ShardCommand.Execute execute) ->
                32 + TransactionCodec.estimate(execute.part().transaction());
            default -> 32;
        };
    }

    private static StoreCommand readBehalf(ByteReader reader) {
        Caller caller = AccessCodec.readCaller(reader);
        StoreCommand inner = read(reader);
        if (inner instanceof StoreCommand.OnBehalf) {
            throw new Malformed("a command on behalf of a caller on behalf of another one");
        }
        return new StoreCommand.OnBehalf(caller, inner);
    }

    private static void writeExpiry(ByteWriter writer, StoreCommand.ExpireLeases expire) {
        writer.varint(expire.term()).varint(expire.ids().size());
        for (long id : expire.ids()) {
            writer.varint(id);
        }
    }

    private static StoreCommand.ExpireLeases readExpiry(ByteReader reader) {
        long term = reader.varint();
        int count = reader.count();
        List<Long> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(reader.varint());
        }
        return new StoreCommand.ExpireLeases(term, ids);
    }

    private static void writeChange(ByteWriter writer, Store.AlarmChange change) {
        switch (change) {
            case Store.AlarmChange.Raise(Store.Alarm alarm) -> writeAlarm(writer.u8(ALARM_RAISE), alarm);
            case Store.AlarmChange.Clear(Store.Alarm alarm) -> writeAlarm(writer.u8(ALARM_CLEAR), alarm);
            case Store.AlarmChange.ListAll() -> writer.u8(ALARM_LIST);
        }
    }

    private static Store.AlarmChange readChange(ByteReader reader) {
        int tag = reader.u8();
        return switch (tag) {
            case ALARM_RAISE -> new Store.AlarmChange.Raise(readAlarm(reader));
            case ALARM_CLEAR -> new Store.AlarmChange.Clear(readAlarm(reader));
            case ALARM_LIST -> new Store.AlarmChange.ListAll();
            default -> throw new Malformed("an unknown change of alarms " + tag);
        };
    }

    public static void writeAlarm(ByteWriter writer, Store.Alarm alarm) {
        EnumCodes.ALARM.write(writer.text(alarm.node().name()), alarm.kind());
    }

    public static Store.Alarm readAlarm(ByteReader reader) {
        NodeId node = readNode(reader);
        return new Store.Alarm(node, EnumCodes.ALARM.read(reader));
    }

    static void writeUnstarted(ByteWriter writer, UnstartedMember member) {
        writer.text(member.peer().toString()).bool(member.learner());
    }

    static UnstartedMember readUnstarted(ByteReader reader) {
        return new UnstartedMember(readAddress(reader), reader.bool());
    }

    private static Address readAddress(ByteReader reader) {
        String text = reader.text();
        try {
            return Address.parse(text);
        } catch (IllegalArgumentException e) {
            throw new Malformed("'" + text + "' where an address was expected");
        }
    }

    static NodeId readNode(ByteReader reader) {
        String name = reader.text();
        try {
            return new NodeId(name);
        } catch (IllegalArgumentException e) {
            throw new Malformed("'" + name + "' where a node id was expected");
        }
    }

    public static SortedMap<Bytes, Bytes> readRows(ByteReader reader) {
        SortedMap<Bytes, Bytes> rows = new TreeMap<>();
        for (int left = reader.count(); left > 0; left--) {
            rows.put(reader.bytes(), reader.bytes());
        }
        return rows;
    }
}
