package meridian.pipeline;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import java.time.Instant;
import java.time.ZoneOffset;
import meridian.server.config.Kind;

/** Determines when a batch pipeline runs again. */
@FunctionalInterface
public interface Schedule {
    Kind<Schedule> KIND =
            Kind.of("a cron expression in UTC such as '0 3 * * *', or a pause such as 1h", "1h", Schedule::parse);

    /** Returns the start of the next run, in Unix time. */
    long next(long finishedMillis);

    private static Schedule parse(String text) {
        if (!text.contains(" ")) {
            long pause = Syntax.INTERVAL.parser().apply(text).toMillis();
            return finished -> finished + pause;
        }
        ExecutionTime cron = ExecutionTime.forCron(
                new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.UNIX)).parse(text));
        Schedule schedule =
                finished -> cron.nextExecution(Instant.ofEpochMilli(finished).atZone(ZoneOffset.UTC))
                        .map(time -> time.toInstant().toEpochMilli())
                        .orElse(Long.MAX_VALUE);
        Syntax.require(schedule.next(0) < Long.MAX_VALUE, "never due");
        return schedule;
    }
}
