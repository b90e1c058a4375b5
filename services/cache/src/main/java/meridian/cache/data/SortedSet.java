package meridian.cache.data;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import meridian.base.Randomness;
import org.jspecify.annotations.Nullable;

/**
 * Members ordered by score, then by bytes. The order is stored in chunks, so that lookups by rank, score or member are
 * fast and inserts move little.
 */
public final class SortedSet extends Collection {
    private static final int PIECE_MAX = 256;

    private final ByteMap<Double> scores = new ByteMap<>();
    private final List<Piece> pieces = new ArrayList<>();

    /** One member with its score. */
    public record Item(Bytes member, double score) implements Comparable<Item> {
        public static Item of(byte[] member, double score) {
            return new Item(new Bytes(member), score);
        }

        public byte[] bytes() {
            return member.array;
        }

        @Override
        public int compareTo(Item other) {
            int byScore = Double.compare(score, other.score);
            return byScore != 0 ? byScore : member.compareTo(other.member);
        }
    }

    /** A member as it is, without a copy. */
    public static final class Bytes implements Comparable<Bytes> {
        private final byte[] array;

        Bytes(byte[] array) {
            this.array = array;
        }

        @Override
        public int compareTo(Bytes other) {
            return Arrays.compareUnsigned(array, other.array);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Bytes bytes && Arrays.equals(array, bytes.array);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(array);
        }
    }

    /** A chunk of consecutive items. */
    private static final class Piece {
        private final List<Item> items = new ArrayList<>();
    }

    @Override
    public Type type() {
        return Type.ZSET;
    }

    @Override
    public int size() {
        return scores.size();
    }

    public @Nullable Double score(byte[] member) {
        return scores.get(member);
    }

    /** Returns whether it is new. */
    public boolean put(byte[] member, double score) {
        // Negative zero must sort like zero.
        double plain = score + 0.0;
        long before = scores.bytes();
        Double old = scores.put(member, plain);
        UndoLog.onRollback(old == null ? () -> remove(member) : () -> put(member, old));
        if (old != null) {
            if (old == plain) {
                return false;
            }
            removeFromOrder(Item.of(member, old));
        }
        insert(Item.of(member, plain));
        grew(scores.bytes() - before + (old == null ? Sizes.OBJECT * 4L + Sizes.REFERENCE : 0));
        return old == null;
    }

    public boolean remove(byte[] member) {
        long before = scores.bytes();
        Double old = scores.remove(member);
        if (old == null) {
            return false;
        }
        UndoLog.onRollback(() -> put(member, old));
        removeFromOrder(Item.of(member, old));
        grew(scores.bytes() - before - Sizes.OBJECT * 4L - Sizes.REFERENCE);
        return true;
    }

    private void insert(Item item) {
        if (pieces.isEmpty()) {
            pieces.add(new Piece());
        }
        int number = Math.min(pieceOf(each -> each.compareTo(item) >= 0), pieces.size() - 1);
        Piece piece = pieces.get(number);
        piece.items.add(placeIn(piece, each -> each.compareTo(item) >= 0), item);
        if (piece.items.size() > PIECE_MAX) {
            List<Item> half = piece.items.subList(PIECE_MAX / 2, piece.items.size());
            Piece next = new Piece();
            next.items.addAll(half);
            half.clear();
            pieces.add(number + 1, next);
        }
    }

    private void removeFromOrder(Item item) {
        int number = pieceOf(each -> each.compareTo(item) >= 0);
        Piece piece = pieces.get(number);
        piece.items.remove(placeIn(piece, each -> each.compareTo(item) >= 0));
        if (piece.items.isEmpty()) {
            pieces.remove(number);
        }
    }

    /** The first chunk whose last item is after a bound, or the number of chunks. */
    private int pieceOf(Predicate<Item> isBehind) {
        int low = 0;
        int high = pieces.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            List<Item> items = pieces.get(middle).items;
            if (!items.isEmpty() && !isBehind.test(items.getLast())) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static int placeIn(Piece piece, Predicate<Item> isBehind) {
        int low = 0;
        int high = piece.items.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isBehind.test(piece.items.get(middle))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /**
     * The number of items before a bound.
     *
     * @param isBehind false for those before it, true for all others
     */
    public int countBefore(Predicate<Item> isBehind) {
        int number = pieceOf(isBehind);
        int before = 0;
        for (int i = 0; i < number; i++) {
            before += pieces.get(i).items.size();
        }
        return number == pieces.size() ? before : before + placeIn(pieces.get(number), isBehind);
    }

    /** The rank of an existing member. */
    public int rank(byte[] member, double score) {
        Item item = Item.of(member, score);
        return countBefore(each -> each.compareTo(item) >= 0);
    }

    /** The items in a rank range with an exclusive end. */
    public List<Item> range(int from, int to) {
        List<Item> found = new ArrayList<>(Math.max(0, to - from));
        int begin = 0;
        for (Piece piece : pieces) {
            int end = begin + piece.items.size();
            if (end > from && begin < to) {
                found.addAll(piece.items.subList(Math.max(0, from - begin), Math.min(to, end) - begin));
            }
            if (end >= to) {
                break;
            }
            begin = end;
        }
        return found;
    }

    public Item random(Randomness randomness) {
        byte[] member = scores.random(randomness);
        Double score = scores.get(member);
        return Item.of(member, score == null ? 0 : score);
    }

    public void forEach(BiConsumer<? super byte[], ? super Double> visitor) {
        scores.forEach(visitor);
    }

    /** See {@link ByteMap#scan}. */
    public long scan(long cursor, int count, BiConsumer<? super byte[], ? super Double> visitor) {
        return scores.scan(cursor, count, visitor);
    }
}
