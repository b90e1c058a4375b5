package meridian.chaos.host;

import java.io.IOException;
import meridian.chaos.base.ChaosFailure;

/** An operation whose I/O error fails the run. */
@FunctionalInterface
interface Attempt<T> {
    T run() throws IOException;

    static <T> T to(String what, Attempt<T> work) {
        try {
            return work.run();
        } catch (IOException e) {
            throw new ChaosFailure("Cannot " + what + ": " + e, e);
        }
    }
}
