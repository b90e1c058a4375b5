package meridian.coordination;

import meridian.testkit.Model;

/** Model of one latch. Each operation returns a number and defines its meaning. */
final class LatchModel implements Model<Integer, LatchModel.Ask, Integer> {
    /** A latch operation. */
    sealed interface Ask {
        String name();

        /** Returns 0 if it was set, and 1 if it was above 0 and left unchanged. */
        record Set(String name, int count) implements Ask {}

        /** Returns the new count. */
        record CountDown(String name) implements Ask {}

        /** Returns the count: a successful wait saw 0 at some moment after it began. */
        record Await(String name) implements Ask {}
    }

    @Override
    public Integer initial() {
        return 0;
    }

    @Override
    public Next<Integer, Integer> next(Integer count, Ask request) {
        return switch (request) {
            case Ask.Set set -> new Next<>(count == 0 ? set.count() : count, count == 0 ? 0 : 1);
            case Ask.CountDown _ -> new Next<>(Math.max(0, count - 1), Math.max(0, count - 1));
            case Ask.Await _ -> new Next<>(count, count);
        };
    }
}
