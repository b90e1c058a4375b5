package meridian.chaos.attack;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.base.Bytes;
import meridian.base.Machine;
import meridian.chaos.base.ChaosFailure;
import meridian.command.ApiCall;
import meridian.command.ApiClient;
import meridian.deploy.DeployApi;
import meridian.deploy.build.BuildApi;
import meridian.node.application.ApplicationApi;
import meridian.server.Json;
import meridian.testkit.Await;

/** The attacks of a client that has only the deploy token of one application. */
final class DeployAttacks {
    /** The part of the application's file that only root can change. */
    static final String HEADER = """
            name: %s
            home: eu
            survive: none
            quota: {temporary-files: 128MiB}
            """.formatted(Attacker.RESOURCE);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int AT_ONCE = 60;
    private static final int BUILD_PARTS = 40;

    private DeployAttacks() {}

    private static <Q, R> R send(Target target, ApiCall<Q, R> call, Q request) {
        ApiClient api = new ApiClient(
                target.client().toString(),
                Optional.empty(),
                Optional.of(target.deployer().token()));
        return call.send(api, request, TIMEOUT);
    }

    private static <Q> void sendAtOnce(Target target, ApiCall<Q, ?> call, Q request) {
        String body = Json.tree(request).toString();
        GrantAttacks.concurrently(AT_ONCE, () -> target.run(target.deployer().token(), call.route(), body));
    }

    /** Sends small requests whose responses or whose work are large. */
    static void requests(Target target) {
        for (int nameLength : new int[] {1_000, 32_000}) {
            String variable = "? " + "A".repeat(nameLength) + " : \"" + "\\n".repeat(16_000) + "\"";
            sendAtOnce(
                    target,
                    ApplicationApi.DIFF,
                    new ApplicationApi.File(HEADER + "jobs: {a: {command: [id], env: {" + variable + "}}}"));
        }
        // The archive is one file that is longer than the upload, so each verification reads all of it.
        byte[] first = ByteBuffer.allocate(BuildApi.PART_BYTES)
                .put(new byte[] {'f', 0, 1, 'a'})
                .putLong(Long.MAX_VALUE)
                .array();
        String hash = HexFormat.of().formatHex(Machine.randomness().nextBytes(32));
        var _ = send(
                target,
                BuildApi.BEGIN,
                new BuildApi.Begin(Attacker.RESOURCE, hash, (long) BUILD_PARTS * BuildApi.PART_BYTES));
        for (int part = 0; part < BUILD_PARTS; part++) {
            var _ = send(
                    target, BuildApi.PART, new BuildApi.Part(Attacker.RESOURCE, hash, part, Bytes.wrap(first), null));
        }
        String finish = Json.object().put("hash", hash).toString();
        GrantAttacks.concurrently(
                AT_ONCE, () -> target.run(target.deployer().token(), BuildApi.FINISH.route(), finish));
    }

    /** Runs jobs on the target's node whose variables expand to gigabytes, or that fill its disk. Each has to fail for that reason. */
    static void jobs(Target target) {
        String region = "regions: " + target.place().region();
        String file = HEADER + """
                jobs:
                  expand: {%1$s, env: {A: %2$s}, command: [echo, "%3$s"]}
                  fill: {%1$s, command: 'for i in $(seq 10); do head -c 50M /dev/zero >$TMPDIR/$i; done; sleep 60'}
                """.formatted(region, "a".repeat(32_000), "$(A)".repeat(7_000));
        // The attackers of all nodes share the application.
        synchronized (DeployAttacks.class) {
            String run = send(target, ApplicationApi.APPLY, new ApplicationApi.Apply(file, false, false, false))
                    .run();
            Await.until(
                    "the jobs are applied",
                    TIMEOUT,
                    () -> Stream.of(send(target, ApplicationApi.RUNS, Attacker.RESOURCE))
                            .anyMatch(each -> each.id().equals(run) && each.state() == ApplicationApi.State.SUCCEEDED));
            requireFailure(target, "expand", "expands to more than");
            requireFailure(target, "fill", "quota.temporary-files");
        }
    }

    private static void requireFailure(Target target, String job, String reason) {
        String id = send(target, DeployApi.RUN, new DeployApi.NewRun(Attacker.RESOURCE, job, null, null, false))
                .id();
        DeployApi.RunSummary ended = Await.present(
                id + " has ended",
                TIMEOUT,
                () -> Stream.of(send(target, DeployApi.RUNS, new DeployApi.RunFilter(Attacker.RESOURCE, job)))
                        .filter(run -> run.id().equals(id) && !run.state().isActive())
                        .findFirst());
        if (!ended.message().contains(reason)) {
            throw new ChaosFailure(id + " has ended as " + ended.state().label() + ": " + ended.message());
        }
    }
}
