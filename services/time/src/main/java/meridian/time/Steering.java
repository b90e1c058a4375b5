package meridian.time;

import java.io.IOException;
import java.util.Optional;
import meridian.time.socket.Kernel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects whether another program steers the machine's clock. That also slews the monotonic clock, so its past
 * frequency does not predict its current one.
 */
@FunctionalInterface
public interface Steering {
    /** Steering cannot be ruled out. */
    Steering UNKNOWN = () -> false;

    Steering NONE = () -> true;

    /** Returns whether the clock has been unsteered since the last call. */
    boolean isAbsent();

    /** Returns a detector that is based on the kernel's clock discipline state. */
    static Steering of(Optional<Kernel> kernel) {
        return kernel.<Steering>map(ByKernel::new).orElse(UNKNOWN);
    }

    /** Detects steering from the kernel's clock discipline. Only one thread at a time may use it. */
    final class ByKernel implements Steering {
        private static final Logger log = LoggerFactory.getLogger(Steering.class);

        private final Kernel kernel;
        private Kernel.Discipline last = new Kernel.Discipline(false, 0, 0);

        ByKernel(Kernel kernel) {
            this.kernel = kernel;
        }

        @Override
        public boolean isAbsent() {
            try {
                Kernel.Discipline now = kernel.discipline();
                boolean same = now.equals(last);
                last = now;
                return same && now.isUnmanaged();
            } catch (IOException e) {
                log.debug("Failed to read the kernel's clock discipline", e);
                return false;
            }
        }
    }
}
