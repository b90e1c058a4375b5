package meridian.base;

/** The machine's clocks, randomness and disk, which tests replace. */
public record Environment(Clock clock, Ticker ticker, Randomness randomness, Disk disk) {
    public static Environment ofMachine() {
        return new Environment(Machine.clock(), Machine.ticker(), Machine.randomness(), Machine.disk());
    }

    /** Returns a copy with another wall clock. */
    public Environment with(Clock other) {
        return new Environment(other, ticker, randomness, disk);
    }
}
