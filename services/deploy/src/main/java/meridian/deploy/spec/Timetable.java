package meridian.deploy.spec;

import com.cronutils.model.time.ExecutionTime;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.api.Declaration;
import meridian.autoscale.policy.Schedule;
import meridian.server.config.Kind;
import meridian.server.config.Kinds;

/** The times at which a job is due. */
@FunctionalInterface
public interface Timetable {
    Kind<String> KIND =
            Kind.of("a cron expression such as '0 3 * * *', or an interval such as '@every 10m'", "0 3 * * *", text -> {
                var _ = parse(text, ZoneOffset.UTC);
                return text;
            });

    /** Returns the first time after this one; {@link Long#MAX_VALUE} if there is none. */
    long next(long unixMillis);

    /** @throws IllegalArgumentException unless it is a schedule */
    static Timetable parse(String text, ZoneId zone) {
        if (text.startsWith("@every ")) {
            long interval = Kinds.PERIOD
                    .parser()
                    .apply(text.substring(text.indexOf(' ')).strip())
                    .toMillis();
            Declaration.require(interval >= 1000, "is less than a second");
            return after -> (Math.floorDiv(after, interval) + 1) * interval;
        }
        ExecutionTime cron = Schedule.CRON.parser().apply(text).times();
        if (text.matches("\\S+\\s+\\*\\s.*")) {
            // A job of every hour also runs in the hour that daylight saving time repeats.
            return after -> cron.nextExecution(
                            Instant.ofEpochMilli(after).atZone(zone).withNano(0).withFixedOffsetZone())
                    .map(each -> each.toInstant().toEpochMilli())
                    .orElse(Long.MAX_VALUE);
        }
        return after -> {
            // The expression is matched against a clock without daylight saving time. So a time of day occurs once a
            // day, even if the
            // zone skips or repeats it.
            ZonedDateTime local = Instant.ofEpochMilli(after)
                    .atZone(zone)
                    .toLocalDateTime()
                    .withNano(0)
                    .atZone(ZoneOffset.UTC);
            return Stream.iterate(
                            cron.nextExecution(local), Optional::isPresent, last -> last.flatMap(cron::nextExecution))
                    .flatMap(Optional::stream)
                    .mapToLong(each -> each.withZoneSameLocal(zone)
                            .withEarlierOffsetAtOverlap()
                            .toInstant()
                            .toEpochMilli())
                    .filter(millis -> millis > after)
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
        };
    }
}
