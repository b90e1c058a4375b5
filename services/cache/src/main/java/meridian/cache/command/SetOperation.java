package meridian.cache.command;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import meridian.cache.data.ByteSet;
import meridian.cache.data.Collection;
import meridian.cache.data.Keyspace;
import meridian.cache.data.SortedSet;
import meridian.cache.engine.Call;
import meridian.cache.engine.CommandError;
import meridian.cache.engine.Event;
import org.jspecify.annotations.Nullable;

/** Union, intersection and difference of sets and sorted sets. */
final class SetOperation {
    private final Call call;
    private final List<SortedSet> sets = new ArrayList<>();
    private double[] weights = new double[0];
    private Aggregate aggregate = Aggregate.SUM;
    private boolean withScores;
    private long limit;

    /** The operation. */
    enum Kind {
        UNION,
        INTERSECTION,
        DIFFERENCE
    }

    private enum Aggregate {
        SUM,
        MIN,
        MAX;

        double of(double one, double other) {
            return switch (this) {
                case SUM -> {
                    double sum = one + other;
                    // Opposite infinities add up to zero.
                    yield Double.isNaN(sum) ? 0 : sum;
                }
                case MIN -> Math.min(one, other);
                case MAX -> Math.max(one, other);
            };
        }
    }

    private SetOperation(Call call) {
        this.call = call;
    }

    /** @param place of the number of keys */
    static SetOperation read(Call call, int place) {
        long count = call.number(place);
        if (count < 1) {
            throw new CommandError("ERR at least 1 input key is needed for '" + call.option(0) + "' command");
        }
        if (count > call.count() - place - 1) {
            throw CommandError.syntax();
        }
        SetOperation read = new SetOperation(call);
        int next = place + 1 + (int) count;
        read.weights = new double[(int) count];
        Arrays.fill(read.weights, 1);
        read.readOptions(next);
        for (int i = 0; i < count; i++) {
            read.sets.add(read.set(call.word(place + 1 + i)));
        }
        return read;
    }

    private void readOptions(int from) {
        String name = call.option(0);
        boolean difference = name.startsWith("zdiff");
        boolean card = name.equals("zintercard");
        for (int i = from; i < call.count(); i++) {
            String option = call.option(i);
            if (option.equals("weights") && !difference && !card) {
                for (int j = 0; j < weights.length; j++) {
                    weights[j] = call.real(++i, "ERR weight value is not a float");
                }
            } else if (option.equals("aggregate") && !difference && !card) {
                aggregate = switch (call.option(++i)) {
                    case "sum" -> Aggregate.SUM;
                    case "min" -> Aggregate.MIN;
                    case "max" -> Aggregate.MAX;
                    default -> throw CommandError.syntax();
                };
            } else if (option.equals("withscores") && !name.endsWith("store") && !card) {
                withScores = true;
            } else if (option.equals("limit") && card) {
                limit = call.number(++i, "ERR LIMIT can't be negative");
                if (limit < 0) {
                    throw new CommandError("ERR LIMIT can't be negative");
                }
            } else {
                throw CommandError.syntax();
            }
        }
    }

    /** Members of ordinary sets have the score 1. */
    private SortedSet set(byte[] key) {
        long address = call.db().find(key);
        Collection found =
                address == Keyspace.NONE ? new SortedSet() : call.db().keys().collection(address);
        return switch (found) {
            case SortedSet set -> set;
            case ByteSet set -> {
                SortedSet scored = new SortedSet();
                set.forEach(member -> scored.put(member, 1));
                yield scored;
            }
            case null, default -> throw new CommandError(CommandError.WRONG_TYPE);
        };
    }

    private double weighted(double score, int number) {
        double product = score * weights[number];
        return Double.isNaN(product) ? 0 : product;
    }

    private SortedSet combine(Kind kind) {
        SortedSet result = new SortedSet();
        switch (kind) {
            case UNION -> {
                for (int i = 0; i < sets.size(); i++) {
                    int number = i;
                    sets.get(i).forEach((member, score) -> {
                        double next = weighted(score, number);
                        Double old = result.score(member);
                        result.put(member, old == null ? next : aggregate.of(old, next));
                    });
                }
            }
            case INTERSECTION ->
                sets.getFirst().forEach((member, _) -> {
                    Double all = scoreInAll(member);
                    if (all != null) {
                        result.put(member, all);
                    }
                });
            case DIFFERENCE ->
                sets.getFirst().forEach((member, score) -> {
                    if (sets.stream().skip(1).allMatch(set -> set.score(member) == null)) {
                        result.put(member, score);
                    }
                });
        }
        return result;
    }

    private @Nullable Double scoreInAll(byte[] member) {
        Double all = null;
        for (int i = 0; i < sets.size(); i++) {
            Double score = sets.get(i).score(member);
            if (score == null) {
                return null;
            }
            double next = weighted(score, i);
            all = all == null ? next : aggregate.of(all, next);
        }
        return all;
    }

    void reply(Kind kind) {
        SortedSet result = combine(kind);
        SortedSetCommands.reply(call.reply(), result.range(0, result.size()), withScores);
    }

    void store(Kind kind) {
        SortedSet result = combine(kind);
        call.store(call.word(1), result, Event.SORTED_SET, call.option(0));
        call.reply().number(result.size());
    }

    void count() {
        int size = combine(Kind.INTERSECTION).size();
        call.reply().number(limit == 0 ? size : Math.min(size, limit));
    }
}
