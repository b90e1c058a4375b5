package meridian.time.ptp;

/** Receives a port's measurements of its master. */
public interface MeasurementListener {
    /** The master has changed; earlier measurements no longer count. */
    void follows(Announce master);

    void measured(DelayMeasurement passage);

    /** A measurement failed, with a short reason. */
    void missed(String reason);

    /** There is no master any more, with a short reason; earlier measurements no longer count. */
    void left(String reason);
}
