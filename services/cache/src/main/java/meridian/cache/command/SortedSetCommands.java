package meridian.cache.command;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import meridian.cache.command.RangeBound.Places;
import meridian.cache.data.SortedSet;
import meridian.cache.data.SortedSet.Item;
import meridian.cache.engine.Call;
import meridian.cache.engine.Command;
import meridian.cache.engine.Command.Flag;
import meridian.cache.engine.Command.Keys;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Event;
import meridian.cache.engine.Numbers;
import meridian.cache.engine.Reply;
import org.jspecify.annotations.Nullable;

/** Sorted sets: members with scores. */
final class SortedSetCommands {
    private static final Command.Definitions OF = new Command.Definitions(Command.Group.SORTED_SET);

    static final List<Command> ALL = List.of(
            OF.write("zadd", -4, "Adds members, or changes their scores.", SortedSetCommands::add),
            OF.write("zincrby", 4, "Increments a score.", call -> {
                double increment = call.real(2);
                SortedSet set = call.findOr(call.word(1), SortedSet.class, SortedSet::new);
                Double old = set.score(call.word(3));
                double score = increment + (old == null ? 0 : old);
                requireNumber(call, set, score);
                set.put(call.word(3), score);
                call.settle(call.word(1), set, Event.SORTED_SET, "zincr");
                call.reply().real(score);
            }),
            OF.shrink("zrem", -3, "Removes members.", call -> {
                SortedSet set = set(call, call.word(1));
                long removed = set == null
                        ? 0
                        : call.from(2).stream().filter(set::remove).count();
                if (set != null && removed > 0) {
                    call.settle(call.word(1), set, Event.SORTED_SET, "zrem");
                }
                call.reply().number(removed);
            }),
            OF.read("zcard", 2, "Returns the number of members.", call -> {
                SortedSet set = set(call, call.word(1));
                call.reply().number(set == null ? 0 : set.size());
            }),
            OF.read("zscore", 3, "Returns a member's score.", call -> {
                SortedSet set = set(call, call.word(1));
                score(call.reply(), set == null ? null : set.score(call.word(2)));
            }),
            OF.read("zmscore", -3, "Returns the scores of members.", call -> {
                SortedSet set = set(call, call.word(1));
                call.reply().array(call.count() - 2);
                call.from(2).forEach(each -> score(call.reply(), set == null ? null : set.score(each)));
            }),
            OF.read("zrank", -3, "Returns a member's rank, by ascending score.", call -> rank(call, false)),
            OF.read("zrevrank", -3, "Returns a member's rank, by descending score.", call -> rank(call, true)),
            OF.read("zcount", 4, "Counts the members in a score range.", call -> {
                SortedSet set = set(call, call.word(1));
                Places places = RangeBound.byScore(set == null ? new SortedSet() : set, call.word(2), call.word(3));
                call.reply().number(places.size());
            }),
            OF.read("zlexcount", 4, "Counts the members in a lexicographical range.", call -> {
                SortedSet set = set(call, call.word(1));
                Places places = RangeBound.byMember(set == null ? new SortedSet() : set, call.word(2), call.word(3));
                call.reply().number(places.size());
            }),
            OF.read(
                    "zrange",
                    -4,
                    "Returns a range of members.",
                    call -> Range.read(call, 1, "").reply()),
            OF.read(
                    "zrevrange",
                    -4,
                    "Returns a range of members in reverse order.",
                    call -> Range.read(call, 1, "rev").reply()),
            OF.read(
                    "zrangebyscore",
                    -4,
                    "Returns the members in a score range.",
                    call -> Range.read(call, 1, "byscore").reply()),
            OF.read(
                    "zrevrangebyscore",
                    -4,
                    "Returns the members in a score range, reversed.",
                    call -> Range.read(call, 1, "byscore rev").reply()),
            OF.read(
                    "zrangebylex",
                    -4,
                    "Returns the members in a lexicographical range.",
                    call -> Range.read(call, 1, "bylex").reply()),
            OF.read(
                    "zrevrangebylex",
                    -4,
                    "Returns a lexicographical range, reversed.",
                    call -> Range.read(call, 1, "bylex rev").reply()),
            OF.write("zrangestore", -5, Keys.from(1, 2, 1), "Stores a range of another sorted set.", call -> {
                SortedSet kept = new SortedSet();
                Range.read(call, 2, "store").items().forEach(item -> kept.put(item.bytes(), item.score()));
                call.store(call.word(1), kept, Event.SORTED_SET, "zrangestore");
                call.reply().number(kept.size());
            }),
            OF.shrink(
                    "zremrangebyrank",
                    4,
                    "Removes the members in a rank range.",
                    call -> removeRange(call, set -> RangeBound.byRank(set, call.number(2), call.number(3)))),
            OF.shrink(
                    "zremrangebyscore",
                    4,
                    "Removes the members in a score range.",
                    call -> removeRange(call, set -> RangeBound.byScore(set, call.word(2), call.word(3)))),
            OF.shrink(
                    "zremrangebylex",
                    4,
                    "Removes the members in a lexicographical range.",
                    call -> removeRange(call, set -> RangeBound.byMember(set, call.word(2), call.word(3)))),
            OF.shrink("zpopmin", -2, "Removes the members with the lowest scores.", call -> pop(call, true)),
            OF.shrink("zpopmax", -2, "Removes the members with the highest scores.", call -> pop(call, false)),
            OF.shrink(
                            "bzpopmin",
                            -3,
                            Keys.from(1, -2, 1),
                            "Pops the lowest member, or blocks.",
                            call -> awaitPop(call, true))
                    .with(Flag.BLOCKING),
            OF.shrink(
                            "bzpopmax",
                            -3,
                            Keys.from(1, -2, 1),
                            "Pops the highest member, or blocks.",
                            call -> awaitPop(call, false))
                    .with(Flag.BLOCKING),
            OF.shrink(
                    "zmpop",
                    -4,
                    Keys.counted(1),
                    "Pops members from the first non-empty set.",
                    call -> popMany(call, 1, null)),
            OF.shrink(
                            "bzmpop",
                            -5,
                            Keys.counted(2),
                            "Pops members from the first non-empty set, or blocks.",
                            call -> popMany(call, 2, ListCommands.seconds(call, 1)))
                    .with(Flag.BLOCKING),
            OF.read("zrandmember", -2, "Returns random members.", SortedSetCommands::random),
            OF.read("zscan", -3, "Iterates over the members.", SortedSetCommands::scan),
            OF.read(
                    "zunion",
                    -3,
                    Keys.counted(1),
                    "Returns the union of sorted sets.",
                    call -> SetOperation.read(call, 1).reply(SetOperation.Kind.UNION)),
            OF.read(
                    "zinter",
                    -3,
                    Keys.counted(1),
                    "Returns the intersection of sorted sets.",
                    call -> SetOperation.read(call, 1).reply(SetOperation.Kind.INTERSECTION)),
            OF.read(
                    "zdiff",
                    -3,
                    Keys.counted(1),
                    "Returns the difference of sorted sets.",
                    call -> SetOperation.read(call, 1).reply(SetOperation.Kind.DIFFERENCE)),
            OF.write(
                    "zunionstore",
                    -4,
                    Keys.counted(2, 1),
                    "Stores the union of sorted sets.",
                    call -> SetOperation.read(call, 2).store(SetOperation.Kind.UNION)),
            OF.write(
                    "zinterstore",
                    -4,
                    Keys.counted(2, 1),
                    "Stores the intersection of sorted sets.",
                    call -> SetOperation.read(call, 2).store(SetOperation.Kind.INTERSECTION)),
            OF.write(
                    "zdiffstore",
                    -4,
                    Keys.counted(2, 1),
                    "Stores the difference of sorted sets.",
                    call -> SetOperation.read(call, 2).store(SetOperation.Kind.DIFFERENCE)),
            OF.read(
                    "zintercard",
                    -3,
                    Keys.counted(1),
                    "Returns the size of the intersection.",
                    call -> SetOperation.read(call, 1).count()));

    private SortedSetCommands() {}

    static @Nullable SortedSet set(Call call, byte[] key) {
        return call.find(key, SortedSet.class);
    }

    private static void score(Reply reply, @Nullable Double score) {
        if (score == null) {
            reply.nothing();
        } else {
            reply.real(score);
        }
    }

    private static void requireNumber(Call call, SortedSet set, double score) {
        if (Double.isNaN(score)) {
            if (set.isEmpty()) {
                call.db().remove(call.word(1));
            }
            throw new CommandError("ERR resulting score is not a number (NaN)");
        }
    }

    private static void add(Call call) {
        boolean onlyNew = false;
        boolean onlyThere = false;
        boolean onlyHigher = false;
        boolean onlyLower = false;
        boolean countChanged = false;
        boolean increment = false;
        int next = 2;
        options:
        for (; next < call.count(); next++) {
            switch (call.option(next)) {
                case "nx" -> onlyNew = true;
                case "xx" -> onlyThere = true;
                case "gt" -> onlyHigher = true;
                case "lt" -> onlyLower = true;
                case "ch" -> countChanged = true;
                case "incr" -> increment = true;
                default -> {
                    break options;
                }
            }
        }
        int pairs = (call.count() - next) / 2;
        if (pairs == 0 || (call.count() - next) % 2 != 0) {
            throw CommandError.syntax();
        }
        if (onlyNew && onlyThere) {
            throw new CommandError("ERR XX and NX options at the same time are not compatible");
        }
        if ((onlyHigher && onlyLower) || (onlyNew && (onlyHigher || onlyLower))) {
            throw new CommandError("ERR GT, LT, and/or NX options at the same time are not compatible");
        }
        if (increment && pairs > 1) {
            throw new CommandError("ERR INCR option supports a single increment-element pair");
        }
        double[] scores = new double[pairs];
        for (int i = 0; i < pairs; i++) {
            scores[i] = call.real(next + 2 * i);
        }
        SortedSet found = set(call, call.word(1));
        if (found == null && onlyThere) {
            if (increment) {
                call.reply().nothing();
            } else {
                call.reply().number(0);
            }
            return;
        }
        SortedSet set = call.findOr(call.word(1), SortedSet.class, SortedSet::new);
        int added = 0;
        int changed = 0;
        Double result = null;
        for (int i = 0; i < pairs; i++) {
            byte[] member = call.word(next + 2 * i + 1);
            Double old = set.score(member);
            double score = scores[i] + (increment && old != null ? old : 0);
            requireNumber(call, set, score);
            boolean wanted = old == null
                    ? !onlyThere
                    : !onlyNew && !(onlyHigher && score <= old) && !(onlyLower && score >= old);
            if (wanted) {
                boolean isNew = set.put(member, score);
                added += isNew ? 1 : 0;
                changed += !isNew && old != null && old != score ? 1 : 0;
                result = score;
            }
        }
        if (added + changed > 0) {
            call.settle(call.word(1), set, Event.SORTED_SET, increment ? "zincr" : "zadd");
        } else if (set.isEmpty()) {
            call.db().remove(call.word(1));
        }
        if (increment) {
            score(call.reply(), result);
        } else {
            call.reply().number(countChanged ? added + changed : added);
        }
    }

    private static void rank(Call call, boolean backwards) {
        boolean withScore = call.count() == 4 && call.option(3).equals("withscore");
        if (call.count() > 3 && !withScore) {
            throw CommandError.syntax();
        }
        SortedSet set = set(call, call.word(1));
        Double score = set == null ? null : set.score(call.word(2));
        if (set == null || score == null) {
            if (withScore) {
                call.reply().noArray();
            } else {
                call.reply().nothing();
            }
            return;
        }
        int rank = set.rank(call.word(2), score);
        if (withScore) {
            call.reply().array(2);
        }
        call.reply().number(backwards ? set.size() - 1 - rank : rank);
        if (withScore) {
            call.reply().real(score);
        }
    }

    /** Members with their scores: flat, or in pairs for RESP3. */
    static void reply(Reply reply, List<Item> items, boolean withScores) {
        boolean pairs = withScores && reply.isResp3();
        reply.array(withScores && !pairs ? items.size() * 2 : items.size());
        for (Item item : items) {
            if (pairs) {
                reply.array(2);
            }
            reply.bulk(item.bytes());
            if (withScores) {
                reply.real(item.score());
            }
        }
    }

    /** A range query on one sorted set. */
    private static final class Range {
        private final Call call;
        private final int place;
        private boolean byScore;
        private boolean byMember;
        private boolean backwards;
        private boolean withScores;
        private boolean limited;
        private long offset;
        private long count = -1;

        private Range(Call call, int place) {
            this.call = call;
            this.place = place;
        }

        /**
         * @param place of the key; the bounds and options follow it
         * @param fixed the options implied by the command's name
         */
        static Range read(Call call, int place, String fixed) {
            Range range = new Range(call, place);
            range.byScore = fixed.contains("byscore");
            range.byMember = fixed.contains("bylex");
            range.backwards = fixed.contains("rev");
            boolean free = fixed.isEmpty() || fixed.equals("store");
            for (int i = place + 3; i < call.count(); i++) {
                String option = call.option(i);
                if (option.equals("withscores") && !fixed.equals("store") && !fixed.contains("bylex")) {
                    range.withScores = true;
                } else if (option.equals("limit") && !fixed.equals("rev")) {
                    range.limited = true;
                    range.offset = call.number(++i);
                    range.count = call.number(++i);
                } else if (free && option.equals("byscore")) {
                    range.byScore = true;
                } else if (free && option.equals("bylex")) {
                    range.byMember = true;
                } else if (free && option.equals("rev")) {
                    range.backwards = true;
                } else {
                    throw CommandError.syntax();
                }
            }
            range.check();
            return range;
        }

        private void check() {
            if (limited && !byScore && !byMember) {
                throw new CommandError(
                        "ERR syntax error, LIMIT is only supported in combination with either BYSCORE or" + " BYLEX");
            }
            if (withScores && byMember) {
                throw new CommandError("ERR syntax error, WITHSCORES not supported in combination with BYLEX");
            }
            if (byScore && byMember) {
                throw CommandError.syntax();
            }
        }

        List<Item> items() {
            boolean ranked = !byScore && !byMember;
            long from = ranked ? call.number(place + 1) : 0;
            long to = ranked ? call.number(place + 2) : 0;
            byte[] min = call.word(backwards && !ranked ? place + 2 : place + 1);
            byte[] max = call.word(backwards && !ranked ? place + 1 : place + 2);
            SortedSet found = set(call, call.word(place));
            SortedSet set = found == null ? new SortedSet() : found;
            Places places = byScore
                    ? RangeBound.byScore(set, min, max)
                    : byMember ? RangeBound.byMember(set, min, max) : RangeBound.byRank(set, from, to);
            if (places.size() == 0 || offset < 0 || offset >= places.size()) {
                return List.of();
            }
            if (ranked && backwards) {
                places = new Places(set.size() - places.to(), set.size() - places.from());
            }
            int wanted = (int) (count < 0 ? places.size() - offset : Math.min(count, places.size() - offset));
            int begin = (int) (backwards ? places.to() - offset - wanted : places.from() + offset);
            List<Item> items = set.range(begin, begin + wanted);
            if (backwards) {
                Collections.reverse(items);
            }
            return items;
        }

        void reply() {
            SortedSetCommands.reply(call.reply(), items(), withScores);
        }
    }

    /** Finds a range. */
    @FunctionalInterface
    private interface Finder {
        Places find(SortedSet set);
    }

    private static void removeRange(Call call, Finder finder) {
        SortedSet set = set(call, call.word(1));
        Places places = finder.find(set == null ? new SortedSet() : set);
        if (set != null && places.size() > 0) {
            set.range(places.from(), places.to()).forEach(item -> set.remove(item.bytes()));
            call.settle(call.word(1), set, Event.SORTED_SET, call.option(0));
        }
        call.reply().number(places.size());
    }

    private static List<Item> take(Call call, byte[] key, SortedSet set, boolean lowest, long count) {
        int wanted = (int) Math.min(count, set.size());
        List<Item> taken = new ArrayList<>(
                lowest
                        ? set.range(0, wanted)
                        : set.range(set.size() - wanted, set.size()).reversed());
        if (!taken.isEmpty()) {
            taken.forEach(item -> set.remove(item.bytes()));
            call.settle(key, set, Event.SORTED_SET, lowest ? "zpopmin" : "zpopmax");
        }
        return taken;
    }

    private static void pop(Call call, boolean lowest) {
        if (call.count() > 3) {
            throw CommandError.syntax();
        }
        boolean counted = call.count() == 3;
        long count = counted ? call.number(2, "ERR value is out of range, must be positive") : 1;
        if (count < 0) {
            throw new CommandError("ERR value is out of range, must be positive");
        }
        SortedSet set = set(call, call.word(1));
        List<Item> taken = set == null ? List.of() : take(call, call.word(1), set, lowest, count);
        if (counted) {
            reply(call.reply(), taken, true);
        } else {
            call.reply().array(taken.size() * 2);
            taken.forEach(item -> {
                call.reply().bulk(item.bytes());
                call.reply().real(item.score());
            });
        }
    }

    private static void awaitPop(Call call, boolean lowest) {
        double seconds = ListCommands.seconds(call, call.count() - 1);
        List<byte[]> keys = call.from(1).subList(0, call.count() - 2);
        for (byte[] key : keys) {
            SortedSet set = set(call, key);
            if (set != null) {
                Item item = take(call, key, set, lowest, 1).getFirst();
                call.reply().array(3);
                call.reply().bulk(key);
                call.reply().bulk(item.bytes());
                call.reply().real(item.score());
                return;
            }
        }
        call.await(keys, seconds, Reply::noArray);
    }

    private static void popMany(Call call, int place, @Nullable Double seconds) {
        List<byte[]> keys = ListCommands.countedKeys(call, place);
        int next = place + 1 + keys.size();
        boolean lowest = switch (call.option(next).toLowerCase(Locale.ROOT)) {
            case "min" -> true;
            case "max" -> false;
            default -> throw CommandError.syntax();
        };
        long count = ListCommands.count(call, next + 1);
        for (byte[] key : keys) {
            SortedSet set = set(call, key);
            if (set != null) {
                List<Item> taken = take(call, key, set, lowest, count);
                call.reply().array(2);
                call.reply().bulk(key);
                call.reply().array(taken.size());
                taken.forEach(item -> {
                    call.reply().array(2);
                    call.reply().bulk(item.bytes());
                    call.reply().real(item.score());
                });
                return;
            }
        }
        if (seconds == null) {
            call.reply().noArray();
        } else {
            call.await(keys, seconds, Reply::noArray);
        }
    }

    private static void random(Call call) {
        boolean withScores = call.count() == 4;
        if (call.count() > 4 || (withScores && !call.option(3).equals("withscores"))) {
            throw CommandError.syntax();
        }
        SortedSet set = set(call, call.word(1));
        if (call.count() == 2) {
            call.reply()
                    .bulkOrNull(
                            set == null
                                    ? null
                                    : set.random(call.cache().randomness()).bytes());
            return;
        }
        long count = call.number(2);
        List<Item> items = new ArrayList<>();
        if (set != null) {
            new RandomChoice(
                            set.size(),
                            () -> set.random(call.cache().randomness()).bytes(),
                            take -> set.forEach((member, _) -> take.accept(member)))
                    .choose(count, call.cache().randomness())
                    .forEach(member -> {
                        Double score = set.score(member);
                        items.add(Item.of(member, score == null ? 0 : score));
                    });
        }
        reply(call.reply(), items, withScores);
    }

    private static void scan(Call call) {
        ScanOptions walk = ScanOptions.read(call, 2);
        SortedSet set = set(call, call.word(1));
        List<byte[]> found = new ArrayList<>();
        long next = set == null
                ? 0
                : set.scan(walk.cursor(), walk.count(), (member, score) -> {
                    if (walk.wants(member)) {
                        found.add(member);
                        found.add(Numbers.format(score).getBytes(StandardCharsets.US_ASCII));
                    }
                });
        walk.reply(call.reply(), next, found);
    }
}
