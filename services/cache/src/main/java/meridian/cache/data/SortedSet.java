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

    /** A chunk of consecutive items. Scores have their own array, so that a search rarely follows a reference. */
    private static final class Piece {
        private double[] scores;
        private final List<byte[]> members;

        Piece(double[] scores, List<byte[]> members) {
            this.scores = scores;
            this.members = new ArrayList<>(members);
        }

        int size() {
            return members.size();
        }

        Item item(int place) {
            return Item.of(members.get(place), scores[place]);
        }

        void add(int place, byte[] member, double score) {
            if (size() == scores.length) {
                scores = Arrays.copyOf(scores, Math.min(2 * size(), PIECE_MAX));
            }
            System.arraycopy(scores, place, scores, place + 1, size() - place);
            scores[place] = score;
            members.add(place, member);
        }

        byte[] remove(int place) {
            System.arraycopy(scores, place + 1, scores, place, size() - place - 1);
            return members.remove(place);
        }

        /** Moves the upper half to a new chunk. */
        Piece split() {
            List<byte[]> half = members.subList(size() / 2, size());
            Piece next = new Piece(Arrays.copyOfRange(scores, size() / 2, size()), half);
            half.clear();
            return next;
        }
    }

    /** A position in the order. */
    private interface Bound {
        /** False for the items before it, true for all others. */
        boolean isReachedAt(Piece piece, int place);

        static Bound of(byte[] member, double score) {
            return (piece, place) -> piece.scores[place] == score
                    ? Arrays.compareUnsigned(piece.members.get(place), member) >= 0
                    : piece.scores[place] > score;
        }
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
        if (old != null && old == plain) {
            return false;
        }
        insert(old == null ? member : removeFromOrder(member, old), plain);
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
        removeFromOrder(member, old);
        grew(scores.bytes() - before - Sizes.OBJECT * 4L - Sizes.REFERENCE);
        return true;
    }

    private void insert(byte[] member, double score) {
        if (pieces.isEmpty()) {
            pieces.add(new Piece(new double[] {score}, List.of(member)));
            return;
        }
        Bound bound = Bound.of(member, score);
        int number = Math.min(pieceOf(bound), pieces.size() - 1);
        Piece piece = pieces.get(number);
        piece.add(placeIn(piece, bound), member, score);
        if (piece.size() == PIECE_MAX) {
            pieces.add(number + 1, piece.split());
        }
    }

    /** Returns the stored array of the member. */
    private byte[] removeFromOrder(byte[] member, double score) {
        Bound bound = Bound.of(member, score);
        int number = pieceOf(bound);
        Piece piece = pieces.get(number);
        if (piece.size() == 1) {
            pieces.remove(number);
        }
        return piece.remove(placeIn(piece, bound));
    }

    /** The first chunk whose last item is after a bound, or the number of chunks. */
    private int pieceOf(Bound bound) {
        int low = 0;
        int high = pieces.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            Piece piece = pieces.get(middle);
            if (!bound.isReachedAt(piece, piece.size() - 1)) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static int placeIn(Piece piece, Bound bound) {
        int low = 0;
        int high = piece.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (bound.isReachedAt(piece, middle)) {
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
        return rank((piece, place) -> isBehind.test(piece.item(place)));
    }

    private int rank(Bound bound) {
        int number = pieceOf(bound);
        int before = 0;
        for (int i = 0; i < number; i++) {
            before += pieces.get(i).size();
        }
        return number == pieces.size() ? before : before + placeIn(pieces.get(number), bound);
    }

    /** The rank of an existing member. */
    public int rank(byte[] member, double score) {
        return rank(Bound.of(member, score));
    }

    /** The items in a rank range with an exclusive end. */
    public List<Item> range(int from, int to) {
        List<Item> found = new ArrayList<>(Math.max(0, to - from));
        int begin = 0;
        for (Piece piece : pieces) {
            int end = begin + piece.size();
            for (int rank = Math.max(from, begin); rank < Math.min(to, end); rank++) {
                found.add(piece.item(rank - begin));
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
