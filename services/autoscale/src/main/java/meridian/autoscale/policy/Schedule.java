package meridian.autoscale.policy;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import meridian.server.config.Fields;
import meridian.server.config.Kind;

/** A minimum size from each occurrence of {@code start} until the next one of {@code end}. */
public record Schedule(Cron start, Cron end, ZoneId zone, int min) {
    public static final Kind<Cron> CRON =
            Kind.of("a cron expression that occurs, such as '0 8 * * MON-FRI'", "0 8 * * *", text -> {
                ExecutionTime cron = ExecutionTime.forCron(
                        new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX)).parse(text));
                if (next(cron, Instant.EPOCH.atZone(ZoneOffset.UTC)).equals(Instant.MAX)) {
                    throw new IllegalArgumentException("never due");
                }
                return new Cron(text, cron);
            });
    public static final Kind<ZoneId> ZONE = Kind.of("a time zone such as Europe/Paris", "UTC", text -> {
        try {
            return ZoneId.of(text);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(e);
        }
    });

    /** A parsed expression. Two are equal if their texts are, since the library's objects never are. */
    public record Cron(String text, ExecutionTime times) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Cron that && text.equals(that.text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }

    static Schedule read(Fields fields) {
        return new Schedule(
                fields.required("start", CRON, "When it begins."),
                fields.required("end", CRON, "When it ends."),
                fields.value("timezone", ZONE, "UTC", "The time zone of both."),
                fields.required("min", Policy.SIZE, "The minimum size meanwhile."));
    }

    boolean appliesAt(long unixMillis) {
        // The last execution is strictly before its argument.
        ZonedDateTime now =
                Instant.ofEpochMilli(unixMillis).atZone(zone).withNano(0).withSecond(30);
        return start.times
                .lastExecution(now)
                .filter(begun -> next(end.times, begun).isAfter(now.toInstant()))
                .isPresent();
    }

    private static Instant next(ExecutionTime cron, ZonedDateTime after) {
        return cron.nextExecution(after).map(ZonedDateTime::toInstant).orElse(Instant.MAX);
    }
}
