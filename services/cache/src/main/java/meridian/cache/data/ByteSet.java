package meridian.cache.data;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import meridian.base.Randomness;

/** A set of byte strings. */
public final class ByteSet extends Collection {
    private final ByteMap<Boolean> members = new ByteMap<>();

    @Override
    public Type type() {
        return Type.SET;
    }

    @Override
    public int size() {
        return members.size();
    }

    public boolean contains(byte[] member) {
        return members.contains(member);
    }

    public boolean add(byte[] member) {
        long before = members.bytes();
        boolean added = members.put(member, Boolean.TRUE) == null;
        grew(members.bytes() - before);
        if (added) {
            UndoLog.onRollback(() -> remove(member));
        }
        return added;
    }

    public boolean remove(byte[] member) {
        long before = members.bytes();
        boolean removed = members.remove(member) != null;
        grew(members.bytes() - before);
        if (removed) {
            UndoLog.onRollback(() -> add(member));
        }
        return removed;
    }

    public byte[] random(Randomness randomness) {
        return members.random(randomness);
    }

    public void forEach(Consumer<? super byte[]> visitor) {
        members.forEach((member, _) -> visitor.accept(member));
    }

    public List<byte[]> all() {
        List<byte[]> all = new ArrayList<>(size());
        forEach(all::add);
        return all;
    }

    /** See {@link ByteMap#scan}. */
    public long scan(long cursor, int count, Consumer<? super byte[]> visitor) {
        return members.scan(cursor, count, (member, _) -> visitor.accept(member));
    }
}
