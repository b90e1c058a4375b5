package meridian.raft;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.Disk;
import meridian.base.Machine;

/** A minimal state machine: records all commands in order, and returns their count. */
final class Ledger implements StateMachine {
    private static final String FILE = "ledger";

    private final Disk disk = Machine.disk();
    private final Path folder;
    private final List<UnstartedMember> unstarted;
    private List<Bytes> lines = new ArrayList<>();
    private Position applied = Position.START;
    private Position durable = Position.START;
    private int installs;
    private Role role = Role.FOLLOWER;
    private int snapshots;
    private boolean persists = true;
    private boolean broken;
    private volatile int featureLevel = 1;

    Ledger(Path folder) {
        this(folder, List.of());
    }

    Ledger(Path folder, List<UnstartedMember> unstarted) {
        this.folder = folder;
        this.unstarted = unstarted;
        disk.createFolders(folder);
        if (disk.exists(folder.resolve(FILE))) {
            load(folder.resolve(FILE));
        }
    }

    @Override
    public synchronized List<Bytes> apply(Entry entry) {
        if (broken) {
            throw new IllegalStateException("No space left on device");
        }
        List<Bytes> results = new ArrayList<>();
        for (Command command : entry.commands()) {
            lines.add(command.body());
            results.add(Bytes.utf8(String.valueOf(lines.size())));
        }
        applied = entry.position();
        return results;
    }

    @Override
    public List<UnstartedMember> unstarted() {
        return unstarted;
    }

    @Override
    public int featureLevel() {
        return featureLevel;
    }

    /** As if its group used newer commands than other nodes support. */
    void featureLevel(int level) {
        featureLevel = level;
    }

    @Override
    public synchronized void skip(Position position) {
        applied = position;
    }

    @Override
    public synchronized Position applied() {
        return applied;
    }

    @Override
    public synchronized Position durable() {
        return durable;
    }

    /** From now on, as on a full disk. */
    synchronized void failToApply() {
        broken = true;
    }

    /** From now on; so its node keeps the whole log. */
    synchronized void persistNothing() {
        persists = false;
    }

    @Override
    public synchronized void persist() {
        if (!persists) {
            return;
        }
        disk.replace(folder.resolve(FILE), encode());
        durable = applied;
    }

    private byte[] encode() {
        ByteWriter out = new ByteWriter(1024).varint(applied.term()).varint(applied.index());
        out.varint(lines.size());
        lines.forEach(out::bytes);
        return out.toArray();
    }

    private void load(Path file) {
        ByteReader in = new ByteReader(disk.read(file));
        applied = new Position(in.varint(), in.varint());
        durable = applied;
        lines = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            lines.add(in.bytes());
        }
    }

    @Override
    public synchronized Snapshot snapshot() {
        Path copy = folder.resolve("snapshot-" + ++snapshots);
        disk.createFolders(copy);
        disk.replace(copy.resolve(FILE), encode());
        Position position = applied;
        return new Snapshot() {
            @Override
            public Position position() {
                return position;
            }

            @Override
            public Path folder() {
                return copy;
            }

            @Override
            public void close() {
                disk.delete(copy);
            }
        };
    }

    @Override
    public synchronized void install(Path received) {
        disk.rename(received.resolve(FILE), folder.resolve(FILE));
        disk.delete(received);
        load(folder.resolve(FILE));
        installs++;
    }

    /** The number of installed snapshots. */
    synchronized int installs() {
        return installs;
    }

    @Override
    public synchronized void roleChanged(Role newRole, long term) {
        role = newRole;
    }

    synchronized Role role() {
        return role;
    }

    synchronized List<String> lines() {
        return lines.stream().map(Bytes::toUtf8).toList();
    }
}
