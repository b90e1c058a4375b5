package meridian.edge.guard;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import meridian.base.Network;

/** A set of networks with binary search lookup. */
final class Networks {
    private static final int V4_BYTES = 4;

    private final Ranges v4;
    private final Ranges v6;

    Networks(List<Network> networks) {
        v4 = new Ranges(networks.stream().filter(Networks::isV4).toList());
        v6 = new Ranges(networks.stream().filter(it -> !isV4(it)).toList());
    }

    private static boolean isV4(Network network) {
        return network.first().getAddress().length == V4_BYTES;
    }

    boolean contain(InetAddress address) {
        byte[] bytes = address.getAddress();
        return (bytes.length == V4_BYTES ? v4 : v6).contain(Point.of(bytes));
    }

    /** An address as one number; IPv4 addresses occupy the upper bits. */
    private record Point(long high, long low) implements Comparable<Point> {
        static Point of(byte[] address) {
            return new Point(number(address, 0), number(address, Long.BYTES));
        }

        private static long number(byte[] address, int from) {
            long number = 0;
            for (int i = from; i < from + Long.BYTES; i++) {
                number = number << Byte.SIZE | (i < address.length ? address[i] & 0xff : 0);
            }
            return number;
        }

        Point first(int bits) {
            return new Point(high & ~rest(bits), low & ~rest(bits - Long.SIZE));
        }

        Point last(int bits) {
            return new Point(high | rest(bits), low | rest(bits - Long.SIZE));
        }

        /** A mask of the bits after the prefix. */
        private static long rest(int bits) {
            return bits >= Long.SIZE ? 0 : -1L >>> Math.max(0, bits);
        }

        @Override
        public int compareTo(Point other) {
            int order = Long.compareUnsigned(high, other.high);
            return order != 0 ? order : Long.compareUnsigned(low, other.low);
        }
    }

    private record Range(Point first, Point last) {}

    /** Sorted and disjoint: two networks are either disjoint or nested. */
    private static final class Ranges {
        private final Range[] ranges;

        Ranges(List<Network> networks) {
            List<Range> sorted = networks.stream()
                    .map(Ranges::range)
                    .sorted(Comparator.comparing(Range::first).thenComparing(Range::last, Comparator.reverseOrder()))
                    .toList();
            List<Range> apart = new ArrayList<>();
            for (Range range : sorted) {
                if (apart.isEmpty() || apart.getLast().last().compareTo(range.first()) < 0) {
                    apart.add(range);
                }
            }
            ranges = apart.toArray(Range[]::new);
        }

        private static Range range(Network network) {
            Point point = Point.of(network.first().getAddress());
            return new Range(point.first(network.bits()), point.last(network.bits()));
        }

        boolean contain(Point point) {
            int low = 0;
            int high = ranges.length - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                if (ranges[middle].first().compareTo(point) > 0) {
                    high = middle - 1;
                } else if (ranges[middle].last().compareTo(point) < 0) {
                    low = middle + 1;
                } else {
                    return true;
                }
            }
            return false;
        }
    }
}
