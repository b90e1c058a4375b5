package meridian.files.s3;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import meridian.s3.S3Error;

/** Shares threads and memory among requests, so that no kind of request can take all. */
public final class RequestLimits {
    /** A parsed document and its response take up to this multiple of its size. */
    private static final int DOCUMENT_EXPANSION = 16;

    private static final int MEMORY_WAIT_SECONDS = 1;

    private final Semaphore anonymous;
    private final Semaphore forms;
    private final int kibibytesMax;
    private final Semaphore kibibytes;

    /** The resources that one request holds. */
    final class Lease implements AutoCloseable {
        private Runnable release = () -> {};

        /** For a request without a signature. */
        void takeAnonymous() {
            S3Error.SlowDown.unless(anonymous.tryAcquire(), "Too many unsigned requests are in progress.");
            hold(anonymous, 1);
        }

        /** A form has its signature in its body, so its thread waits for a client that is not authenticated yet. */
        void takeForm() {
            S3Error.SlowDown.unless(forms.tryAcquire(), "Too many form uploads are in progress.");
            hold(forms, 1);
        }

        void takeDocument(long bytes) {
            int permits = (int) Math.min(kibibytesMax, (bytes * DOCUMENT_EXPANSION) >> 10);
            try {
                S3Error.SlowDown.unless(
                        kibibytes.tryAcquire(permits, MEMORY_WAIT_SECONDS, TimeUnit.SECONDS),
                        "Other requests use all of files.memory.");
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                throw S3Error.ServiceUnavailable.because("The node is stopping.");
            }
            hold(kibibytes, permits);
        }

        private void hold(Semaphore semaphore, int permits) {
            Runnable earlier = release;
            release = () -> {
                earlier.run();
                semaphore.release(permits);
            };
        }

        @Override
        public void close() {
            release.run();
        }
    }

    /** @param memory in bytes */
    public RequestLimits(int threads, long memory) {
        this.anonymous = new Semaphore(Math.ceilDiv(threads, 2));
        this.forms = new Semaphore(Math.ceilDiv(threads, 4));
        this.kibibytesMax = Math.clamp(memory >> 10, 1, Integer.MAX_VALUE);
        this.kibibytes = new Semaphore(kibibytesMax);
    }

    Lease lease() {
        return new Lease();
    }
}
