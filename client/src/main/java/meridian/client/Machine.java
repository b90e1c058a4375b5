package meridian.client;

import java.security.SecureRandom;

/** The only class that reads the system's time and randomness. */
public final class Machine {
    private static final SecureRandom RANDOM = new SecureRandom();

    private Machine() {}

    /** Returns the nanoseconds of a monotonic clock. Only differences are meaningful. */
    public static long nanos() {
        return System.nanoTime();
    }

    /** Returns any number, also a negative one. */
    public static long random() {
        return RANDOM.nextLong();
    }

    /** Returns a random number from 0 to less than 1. */
    public static double fraction() {
        return RANDOM.nextDouble();
    }
}
