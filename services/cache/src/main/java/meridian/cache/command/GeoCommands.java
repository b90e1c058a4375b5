package meridian.cache.command;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import meridian.cache.data.SortedSet;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.Command.Keys;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Event;
import meridian.cache.engine.Numbers;
import meridian.cache.engine.Reply;
import org.jspecify.annotations.Nullable;

/** Geo commands, on a sorted set whose scores are geohashes. */
final class GeoCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.GEO);
    private static final int DIGITS = 17;

    static final List<Command> ALL = List.of(
            OF.write("geoadd", -5, "Adds places.", GeoCommands::add),
            OF.read("geopos", -2, "Returns the coordinates of members.", call -> {
                SortedSet set = SortedSetCommands.set(call, call.word(1));
                call.reply().array(call.count() - 2);
                for (byte[] member : call.from(2)) {
                    Double score = set == null ? null : set.score(member);
                    if (score == null) {
                        call.reply().noArray();
                    } else {
                        coordinates(call.reply(), GeoPoint.of(score));
                    }
                }
            }),
            OF.read("geohash", -2, "Returns the geohashes of members.", call -> {
                SortedSet set = SortedSetCommands.set(call, call.word(1));
                call.reply().array(call.count() - 2);
                for (byte[] member : call.from(2)) {
                    Double score = set == null ? null : set.score(member);
                    if (score == null) {
                        call.reply().nothing();
                    } else {
                        call.reply().bulk(GeoPoint.of(score).geohash());
                    }
                }
            }),
            OF.read("geodist", -4, "Returns the distance between two members.", GeoCommands::distance),
            OF.read(
                    "geosearch",
                    -7,
                    "Finds members within a circle or a box.",
                    call -> Search.read(call, 2, false).reply()),
            OF.write(
                    "geosearchstore",
                    -8,
                    Keys.from(1, 2, 1),
                    "Stores the members within a circle or a box.",
                    call -> Search.read(call, 3, true).reply()),
            OF.write(
                            "georadius",
                            -6,
                            Keys.withStore(6),
                            "Finds members within a radius of a point.",
                            call -> Search.readAround(call, false).reply())
                    .with(Flag.MOVABLEKEYS),
            OF.read(
                    "georadius_ro",
                    -6,
                    "Finds members within a radius of a point.",
                    call -> Search.readAround(call, false).reply()),
            OF.write(
                            "georadiusbymember",
                            -5,
                            Keys.withStore(5),
                            "Finds members within a radius of a member.",
                            call -> Search.readAround(call, true).reply())
                    .with(Flag.MOVABLEKEYS),
            OF.read(
                    "georadiusbymember_ro",
                    -5,
                    "Finds members within a radius of a member.",
                    call -> Search.readAround(call, true).reply()));

    private GeoCommands() {}

    private static void coordinates(Reply reply, GeoPoint point) {
        reply.array(2);
        for (double each : new double[] {point.longitude(), point.latitude()}) {
            if (reply.isResp3()) {
                reply.real(each);
            } else {
                reply.bulk(new BigDecimal(each)
                        .setScale(DIGITS, RoundingMode.HALF_EVEN)
                        .stripTrailingZeros()
                        .toPlainString());
            }
        }
    }

    private static GeoPoint point(Call call, int place) {
        double longitude = call.real(place);
        double latitude = call.real(place + 1);
        if (!GeoPoint.isValid(longitude, latitude)) {
            throw new CommandError(
                    "ERR invalid longitude,latitude pair " + degrees(longitude) + "," + degrees(latitude));
        }
        return new GeoPoint(longitude, latitude);
    }

    /** As C's {@code %f}. */
    private static String degrees(double value) {
        return Double.isInfinite(value)
                ? Numbers.format(value)
                : new BigDecimal(value).setScale(6, RoundingMode.HALF_EVEN).toPlainString();
    }

    private static void add(Call call) {
        int next = 2;
        boolean onlyNew = false;
        boolean onlyThere = false;
        boolean countChanged = false;
        options:
        for (; next < call.count(); next++) {
            switch (call.option(next)) {
                case "nx" -> onlyNew = true;
                case "xx" -> onlyThere = true;
                case "ch" -> countChanged = true;
                default -> {
                    break options;
                }
            }
        }
        if ((call.count() - next) % 3 != 0 || (onlyNew && onlyThere)) {
            throw CommandError.syntax();
        }
        List<Double> scores = new ArrayList<>();
        for (int i = next; i < call.count(); i += 3) {
            scores.add(point(call, i).score());
        }
        SortedSet set = call.findOr(call.word(1), SortedSet.class, SortedSet::new);
        int added = 0;
        int changed = 0;
        for (int i = 0; i < scores.size(); i++) {
            byte[] member = call.word(next + i * 3 + 2);
            Double old = set.score(member);
            if (old == null ? !onlyThere : !onlyNew) {
                added += set.put(member, scores.get(i)) ? 1 : 0;
                changed += old != null && !old.equals(scores.get(i)) ? 1 : 0;
            }
        }
        call.settle(call.word(1), set, Event.SORTED_SET, "zadd");
        call.reply().number(countChanged ? added + changed : added);
    }

    /** In meters. */
    private static double unit(Call call, int place) {
        return switch (call.option(place)) {
            case "m" -> 1;
            case "km" -> 1000;
            case "ft" -> 0.3048;
            case "mi" -> 1609.34;
            default -> throw new CommandError("ERR unsupported unit provided. please use M, KM, FT, MI");
        };
    }

    private static void distance(Reply reply, double meters, double unit) {
        reply.bulk(String.format(Locale.ROOT, "%.4f", meters / unit));
    }

    private static void distance(Call call) {
        if (call.count() > 5) {
            throw CommandError.syntax();
        }
        double unit = call.count() == 5 ? unit(call, 4) : 1;
        SortedSet set = SortedSetCommands.set(call, call.word(1));
        Double one = set == null ? null : set.score(call.word(2));
        Double other = set == null ? null : set.score(call.word(3));
        if (one == null || other == null) {
            call.reply().nothing();
        } else {
            distance(call.reply(), GeoPoint.of(one).distance(GeoPoint.of(other)), unit);
        }
    }

    /** The parameters of a search. */
    private static final class Search {
        private final Call call;
        private final @Nullable SortedSet set;
        private @Nullable GeoPoint center;
        private double radius = -1;
        private double width = -1;
        private double height = -1;
        private double unit = 1;
        private int order;
        private long count;
        private boolean any;
        private boolean withCoordinates;
        private boolean withDistance;
        private boolean withHash;
        private byte @Nullable [] target;
        private boolean storeDistance;

        private record Found(SortedSet.Item item, GeoPoint point, double distance) {}

        private Search(Call call, byte[] key) {
            this.call = call;
            this.set = SortedSetCommands.set(call, key);
        }

        /** @param place where options begin, behind the key */
        static Search read(Call call, int place, boolean store) {
            Search search = new Search(call, call.word(place - 1));
            search.target = store ? call.word(1) : null;
            for (int i = place; i < call.count(); i++) {
                switch (call.option(i)) {
                    case "frommember" -> search.center = search.member(call.word(++i));
                    case "fromlonlat" -> {
                        search.center = point(call, i + 1);
                        i += 2;
                    }
                    case "byradius" -> {
                        search.readRadius(i + 1);
                        i += 2;
                    }
                    case "bybox" -> {
                        search.readBox(i + 1);
                        i += 3;
                    }
                    case "storedist" -> {
                        if (!store) {
                            throw CommandError.syntax();
                        }
                        search.storeDistance = true;
                    }
                    default -> i = search.readCommon(i);
                }
            }
            if (search.center == null) {
                throw new CommandError(
                        "ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for " + call.option(0));
            }
            if (search.radius < 0 == search.width < 0) {
                throw new CommandError("ERR exactly one of BYRADIUS and BYBOX can be specified for " + call.option(0));
            }
            return search;
        }

        static Search readAround(Call call, boolean member) {
            Search search = new Search(call, call.word(1));
            search.center = member ? search.member(call.word(2)) : point(call, 2);
            int next = member ? 3 : 4;
            search.readRadius(next);
            for (int i = next + 2; i < call.count(); i++) {
                String option = call.option(i);
                if ((option.equals("store") || option.equals("storedist"))
                        && !call.option(0).endsWith("_ro")) {
                    search.storeDistance = option.equals("storedist");
                    search.target = call.word(++i);
                } else {
                    i = search.readCommon(i);
                }
            }
            return search;
        }

        private void readRadius(int place) {
            requireArgument(place + 1);
            radius = size(call, place, "radius");
            unit = unit(call, place + 1);
            radius *= unit;
        }

        private void readBox(int place) {
            requireArgument(place + 2);
            width = size(call, place, "width");
            height = size(call, place + 1, "height");
            unit = unit(call, place + 2);
            width *= unit;
            height *= unit;
        }

        private void requireArgument(int place) {
            if (place >= call.count()) {
                throw CommandError.syntax();
            }
        }

        private int readCommon(int place) {
            switch (call.option(place)) {
                case "asc" -> order = 1;
                case "desc" -> order = -1;
                case "withcoord" -> withCoordinates = true;
                case "withdist" -> withDistance = true;
                case "withhash" -> withHash = true;
                case "any" -> any = true;
                case "count" -> {
                    count = call.number(place + 1);
                    if (count <= 0) {
                        throw new CommandError("ERR COUNT must be > 0");
                    }
                    return place + 1;
                }
                default -> throw CommandError.syntax();
            }
            return place;
        }

        private static double size(Call call, int place, String name) {
            double size = call.real(place, "ERR need numeric " + name);
            if (size < 0) {
                throw new CommandError(
                        "ERR " + (name.equals("radius") ? "radius" : "height or width") + " cannot be negative");
            }
            return size;
        }

        private @Nullable GeoPoint member(byte[] name) {
            Double score = set == null ? null : set.score(name);
            if (set != null && score == null) {
                throw new CommandError("ERR could not decode requested zset member");
            }
            return score == null ? new GeoPoint(0, 0) : GeoPoint.of(score);
        }

        private List<Found> find() {
            List<Found> found = new ArrayList<>();
            GeoPoint middle = center;
            if (set == null || middle == null) {
                return found;
            }
            double wide = radius < 0 ? width / 2 : radius;
            double high = radius < 0 ? height / 2 : radius;
            for (GeoPoint.Cell cell : middle.cellsAround(wide, high)) {
                int from = set.countBefore(item -> item.score() >= cell.first());
                int to = set.countBefore(item -> item.score() > cell.last());
                for (SortedSet.Item item : set.range(from, to)) {
                    GeoPoint point = GeoPoint.of(item.score());
                    double distance = middle.distance(point);
                    if (radius < 0 ? middle.isWithinBox(point, width, height) : distance <= radius) {
                        found.add(new Found(item, point, distance));
                    }
                }
            }
            return found;
        }

        void reply() {
            List<Found> found = find();
            int direction = order == 0 && count > 0 && !any ? 1 : order;
            if (direction != 0) {
                Comparator<Found> nearest = Comparator.comparingDouble(Found::distance);
                found.sort(direction > 0 ? nearest : nearest.reversed());
            }
            List<Found> shown = count == 0 || found.size() <= count ? found : found.subList(0, (int) count);
            if (target != null) {
                SortedSet kept = new SortedSet();
                shown.forEach(
                        each -> kept.put(each.item.bytes(), storeDistance ? each.distance / unit : each.item.score()));
                call.store(target, kept, Event.SORTED_SET, "geosearchstore");
                call.reply().number(kept.size());
                return;
            }
            int parts = 1 + (withDistance ? 1 : 0) + (withHash ? 1 : 0) + (withCoordinates ? 1 : 0);
            call.reply().array(shown.size());
            for (Found each : shown) {
                if (parts > 1) {
                    call.reply().array(parts);
                }
                call.reply().bulk(each.item.bytes());
                if (withDistance) {
                    distance(call.reply(), each.distance, unit);
                }
                if (withHash) {
                    call.reply().number((long) each.item.score());
                }
                if (withCoordinates) {
                    coordinates(call.reply(), each.point);
                }
            }
        }
    }
}
