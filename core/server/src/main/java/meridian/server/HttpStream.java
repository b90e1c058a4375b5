package meridian.server;

import meridian.base.Bytes;

/**
 * A streaming response body, written while the client reads. It runs on its request's thread, which is interrupted when
 * the client disconnects.
 */
@FunctionalInterface
public interface HttpStream {
    void write(Reader reader) throws InterruptedException;

    /** The receiving client. */
    @FunctionalInterface
    interface Reader {
        /** Returns once it is sent; blocks for a slow client. */
        void send(Bytes part) throws InterruptedException;
    }
}
