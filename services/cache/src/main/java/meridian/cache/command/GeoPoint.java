package meridian.cache.command;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Coordinates in degrees. As a score it is a half-meter cell: the interleaved bits of latitude and longitude. */
record GeoPoint(double longitude, double latitude) {
    private static final double LONGITUDE_MAX = 180;
    private static final double LATITUDE_MAX = 85.05112878;
    private static final double EARTH_RADIUS = 6372797.560856;
    private static final int BITS = 26;
    private static final int CELLS_MAX = 16;
    private static final int HASH_LENGTH = 11;
    private static final String ALPHABET = "0123456789bcdefghjkmnpqrstuvwxyz";

    static boolean isValid(double longitude, double latitude) {
        return Math.abs(longitude) <= LONGITUDE_MAX && Math.abs(latitude) <= LATITUDE_MAX;
    }

    static GeoPoint of(double score) {
        return new Cell((long) score, BITS).center();
    }

    double score() {
        return hash(LATITUDE_MAX);
    }

    private long hash(double latitudeMax) {
        long row = part(latitude, latitudeMax);
        long column = part(longitude, LONGITUDE_MAX);
        return spread(row) | spread(column) << 1;
    }

    private static long part(double degrees, double max) {
        return (long) ((degrees + max) / (2 * max) * (1L << BITS));
    }

    /** Every second bit is then free. */
    private static long spread(long value) {
        long spread = 0;
        for (int i = 0; i < BITS; i++) {
            spread |= (value >>> i & 1) << (2 * i);
        }
        return spread;
    }

    /** The standard geohash, whose latitudes reach the poles. */
    String geohash() {
        long hash = hash(90);
        StringBuilder text = new StringBuilder();
        for (int i = 1; i <= HASH_LENGTH; i++) {
            // There are bits for ten letters only.
            int shift = 2 * BITS - i * 5;
            text.append(ALPHABET.charAt(shift < 0 ? 0 : (int) (hash >>> shift) & 31));
        }
        return text.toString();
    }

    double distance(GeoPoint other) {
        double latitudes = Math.sin((Math.toRadians(other.latitude) - Math.toRadians(latitude)) / 2);
        double longitudes = Math.sin((Math.toRadians(other.longitude) - Math.toRadians(longitude)) / 2);
        if (longitudes == 0) {
            return EARTH_RADIUS * Math.abs(Math.toRadians(other.latitude) - Math.toRadians(latitude));
        }
        double a = latitudes * latitudes
                + Math.cos(Math.toRadians(latitude))
                        * Math.cos(Math.toRadians(other.latitude))
                        * longitudes
                        * longitudes;
        return 2 * EARTH_RADIUS * Math.asin(Math.sqrt(a));
    }

    boolean isWithinBox(GeoPoint point, double width, double height) {
        double north = EARTH_RADIUS * Math.abs(Math.toRadians(point.latitude) - Math.toRadians(latitude));
        return north <= height / 2 && point.distance(new GeoPoint(longitude, point.latitude)) <= width / 2;
    }

    /**
     * A geohash cell, with the score range of its points.
     *
     * @param bits per dimension
     */
    record Cell(long hash, int bits) {
        private static final Cell EARTH = new Cell(0, 0);

        double first() {
            return hash << (2 * (BITS - bits));
        }

        double last() {
            return ((hash + 1) << (2 * (BITS - bits))) - 1;
        }

        private static long gather(long spread) {
            long value = 0;
            for (int i = 0; i < BITS; i++) {
                value |= (spread >>> (2 * i) & 1) << i;
            }
            return value;
        }

        private double border(long part, double max) {
            return -max + (double) part / (1L << bits) * (2 * max);
        }

        private double south() {
            return border(gather(hash), LATITUDE_MAX);
        }

        private double north() {
            return border(gather(hash) + 1, LATITUDE_MAX);
        }

        private double west() {
            return border(gather(hash >>> 1), LONGITUDE_MAX);
        }

        private double east() {
            return border(gather(hash >>> 1) + 1, LONGITUDE_MAX);
        }

        GeoPoint center() {
            return new GeoPoint((west() + east()) / 2, (south() + north()) / 2);
        }

        private boolean meets(double west, double east, double south, double north) {
            return west() <= east && east() >= west && south() <= north && north() >= south;
        }
    }

    /** A few cells that cover all points within these distances in meters. */
    List<Cell> cellsAround(double wide, double high) {
        double up = Math.toDegrees(high / EARTH_RADIUS) * 1.01;
        double south = latitude - up;
        double north = latitude + up;
        double narrowest = Math.cos(Math.toRadians(Math.min(89.9, Math.max(Math.abs(south), Math.abs(north)))));
        double side = Math.toDegrees(wide / EARTH_RADIUS / narrowest) * 1.01;
        Deque<Cell> open = new ArrayDeque<>(List.of(Cell.EARTH));
        while (open.size() < CELLS_MAX && open.getFirst().bits < BITS) {
            Cell whole = open.removeFirst();
            for (int quarter = 0; quarter < 4; quarter++) {
                Cell cell = new Cell(whole.hash << 2 | quarter, whole.bits + 1);
                // Longitudes wrap around.
                for (int turn = -360; turn <= 360; turn += 360) {
                    if (cell.meets(longitude - side + turn, longitude + side + turn, south, north)) {
                        open.addLast(cell);
                        break;
                    }
                }
            }
            if (open.isEmpty()) {
                return List.of();
            }
        }
        return List.copyOf(open);
    }
}
