package meridian.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import meridian.base.Machine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class JobsTest {
    private static final Duration NEVER = Duration.ofHours(1);

    private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
    private final JobScheduler scheduler = new JobScheduler(meters, Machine.randomness());
    private final Jobs jobs = new Jobs("test", scheduler, () -> {
        throw new AssertionError("no test uses the default group");
    });
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @AfterEach
    void close() {
        jobs.close();
        scheduler.close();
    }

    @Test
    void a_trigger_during_a_run_causes_another_one() throws InterruptedException {
        Semaphore proceed = new Semaphore(0);
        Job job = jobs.every("job", NEVER, () -> {
            events.add("began");
            proceed.acquire();
            events.add("ended");
        });
        assertThat(events.take()).isEqualTo("began");
        job.trigger();
        proceed.release();
        assertThat(List.of(events.take(), events.take())).containsExactly("ended", "began");
    }

    @Test
    void a_leader_job_gets_the_term_and_is_interrupted_when_it_ends() throws InterruptedException {
        AtomicReference<OptionalLong> term = new AtomicReference<>(OptionalLong.of(7));
        jobs.start("job", NEVER, term::get, current -> {
            events.add("term " + current);
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add("interrupted");
            }
        });
        assertThat(events.take()).isEqualTo("term 7");
        term.set(OptionalLong.empty());
        assertThat(events.take()).isEqualTo("interrupted");
        term.set(OptionalLong.of(9));
        assertThat(events.take()).isEqualTo("term 9");
    }

    @Test
    void a_follower_waits_for_a_role_change_instead_of_polling() throws InterruptedException {
        AtomicReference<OptionalLong> term = new AtomicReference<>(OptionalLong.empty());
        Semaphore checks = new Semaphore(0);
        Semaphore polls = new Semaphore(0);
        jobs.start(
                "waits",
                NEVER,
                new Job.Leadership(
                        () -> {
                            checks.release();
                            return term.get();
                        },
                        true),
                current -> events.add("term " + current));
        jobs.start(
                "polls",
                NEVER,
                () -> {
                    polls.release();
                    return OptionalLong.empty();
                },
                _ -> {});
        polls.acquire(2);
        assertThat(checks.availablePermits()).isOne();

        term.set(OptionalLong.of(3));
        scheduler.roleChanged();
        assertThat(events.take()).isEqualTo("term 3");
    }

    @Test
    void a_failed_leader_lookup_is_retried_without_a_role_change() throws InterruptedException {
        AtomicInteger lookups = new AtomicInteger();
        Job.Leadership leadership = new Job.Leadership(
                () -> {
                    if (lookups.incrementAndGet() == 1) {
                        throw new IllegalStateException("the role is changing");
                    }
                    return OptionalLong.of(3);
                },
                true);
        jobs.start("job", NEVER, leadership, current -> events.add("term " + current));
        assertThat(events.take()).isEqualTo("term 3");
    }

    @Test
    void a_job_that_keeps_failing_is_reported_until_it_succeeds() throws InterruptedException {
        AtomicInteger runs = new AtomicInteger();
        jobs.every("job", Duration.ofMillis(1), () -> {
            events.add(jobs.errors().toString());
            if (runs.incrementAndGet() <= 3) {
                throw new IllegalStateException("no route");
            }
        });
        assertThat(List.of(events.take(), events.take(), events.take(), events.take(), events.take()))
                .containsExactly("{}", "{}", "{}", "{job=no route}", "{}");
        assertThat(meters.get("meridian.job.runs")
                        .tag("result", "failed")
                        .counter()
                        .count())
                .isEqualTo(3);
    }

    @Test
    void closing_waits_for_the_run() throws InterruptedException {
        jobs.every("job", NEVER, () -> {
            events.add("began");
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add("cleaned up");
            }
        });
        events.take();
        jobs.close();
        assertThat(events).containsExactly("cleaned up");
    }
}
