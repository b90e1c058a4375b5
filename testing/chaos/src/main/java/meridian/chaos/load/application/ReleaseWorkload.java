package meridian.chaos.load.application;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.host.ChildLauncher;
import meridian.chaos.load.Endpoint;
import meridian.chaos.load.FinalState;
import meridian.chaos.load.Finding;
import meridian.chaos.load.Timeline;
import meridian.chaos.load.WorkloadContext;
import meridian.chaos.load.application.DeployChecker.Defect;
import meridian.chaos.load.application.DeployChecker.Request;
import meridian.chaos.load.application.DeployChecker.Rollout;
import meridian.deploy.DeployApi;
import meridian.deploy.state.Release;
import meridian.server.HttpCall;

/**
 * Releases a service again and again, under load. Every third release is defective, and the client of every fourth is
 * killed. The load goes to the second node's gateway, so the busy node is always another one.
 */
public final class ReleaseWorkload extends ApplicationWorkload {
    public static final int GATEWAY_PORT = 8080;
    private static final int RELEASES_MIN = 20;
    private static final List<Defect> DEFECTS = List.of(Defect.CRASH, Defect.ERRORS, Defect.MIGRATION);
    private static final String SERVER = """
            const [version, defect] = require("node:fs").readFileSync("version", "utf8").split(" ");
            if (defect === "CRASH") throw new Error("a defect");
            require("node:http").createServer((request, response) => {
              response.statusCode = defect === "ERRORS" && request.url !== "/health" ? 500 : 200;
              setTimeout(() => response.end(`version ${version}`), 20);
            }).listen(process.env.PORT, process.env.HOST);
            """;

    private final Endpoint observer = node(1);
    private final Path reports = Folders.create(folder.resolve("reports"));
    private final Queue<Rollout> rollouts = new ConcurrentLinkedQueue<>();
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();
    private int faults;

    public ReleaseWorkload(WorkloadContext stage) {
        super(stage);
    }

    @Override
    public void start() {
        Folders.write(Folders.create(folder.resolve("app")).resolve("server.js"), SERVER);
        Folders.write(folder.resolve("app/report.sh"), DeployChecker.REPORTER);
        Folders.write(folder.resolve("app.yaml"), """
                name: %s
                home: eu
                services:
                  web:
                    build: app
                    command: [node, server.js]
                    before: [sh, report.sh, %2$s/migrations, 10]
                    sandbox: {write: [%2$s]}
                    health: /health
                    route: /%1$s
                    watch: 2s
                """.formatted(application, reports));
        release();
        repeat(Duration.ofMillis(20), this::request);
        repeat(Duration.ZERO, this::release);
    }

    private void release() {
        int number = rollouts.size() + 1;
        Defect defect = number % 3 == 0 ? DEFECTS.get(number / 3 % DEFECTS.size()) : Defect.NONE;
        boolean interrupted = number % 4 == 0;
        Folders.write(folder.resolve("app/version"), number + " " + defect);
        try {
            Process client = ChildLauncher.start(new ProcessBuilder(commandLine(
                            observer, "apply", folder.resolve("app.yaml").toString()))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(
                            folder.resolve("apply.log").toFile())));
            until(
                    "release " + number + " begins",
                    () -> newest().filter(each -> each.number() == number).isPresent());
            if (interrupted) {
                client.destroyForcibly();
            }
            Release.State state = awaitEnd(number);
            until("apply has exited", () -> !client.isAlive());
            Finding.require(
                    interrupted || (client.exitValue() == 0) == (state == Release.State.SUCCEEDED),
                    "apply exited with %d, but release %d has %s",
                    client.exitValue(),
                    number,
                    state);
            rollouts.add(new Rollout(number, defect, state));
        } catch (IOException e) {
            throw new ChaosFailure("Failed to start apply: " + e.getMessage(), e);
        }
        until("all regions run one release", this::isSettled);
    }

    private Optional<DeployApi.ReleaseSummary> newest() {
        return ask(observer, DeployApi.RELEASES, application)
                .flatMap(all -> Stream.of(all).findFirst());
    }

    private Release.State awaitEnd(int number) {
        var release = new DeployApi.ReleaseNumber(application, number);
        return await(
                "release " + number + " ends",
                () -> ask(observer, DeployApi.RELEASE, release)
                        .map(DeployApi.ReleaseSummary::state)
                        .filter(state -> state != Release.State.DEPLOYING));
    }

    private boolean isSettled() {
        DeployApi.Status status = ask(observer, DeployApi.STATUS, application).orElse(null);
        return status != null
                && status.state() == DeployApi.State.HEALTHY
                && status.services().getFirst().regions().stream()
                        .flatMap(region -> region.instances().stream())
                        .allMatch(instance -> Objects.equals(instance.status().release(), status.release()));
    }

    private void request() {
        Duration begin = stage.timeline().now();
        int status = 0;
        String text = "";
        try {
            String url = "http://" + observer.address().host() + ":" + GATEWAY_PORT + "/" + application;
            HttpCall.Response response = new HttpCall("POST", url, Duration.ofSeconds(20))
                    .body("text/plain", "body".getBytes(StandardCharsets.UTF_8))
                    .open(Optional.empty());
            text = new String(response.bytes(), StandardCharsets.UTF_8);
            status = response.status();
        } catch (IOException _) {
            // It is recorded without a status.
        }
        int version = text.startsWith("version ") ? Integer.parseInt(text.substring("version ".length())) : 0;
        requests.add(new Request(new Timeline.Stretch(begin, stage.timeline().now()), status, version));
    }

    @Override
    public Optional<Endpoint> awaitBusyNode() {
        until(
                "the instances of a release start",
                () -> newest().filter(each -> each.state() == Release.State.DEPLOYING
                                && !each.message().isEmpty()
                                && !each.message().contains("command"))
                        .isPresent());
        return Optional.of(node(faults++ % 2 == 0 ? 0 : 2));
    }

    /** The release that is in progress has to end without the failed node. */
    @Override
    public void awaitFailover(Endpoint node) {
        newest().ifPresent(release -> awaitEnd(release.number()));
    }

    @Override
    public void stop() {
        for (int next = rollouts.size() + 1; next <= RELEASES_MIN; next++) {
            int wanted = next;
            until("release " + wanted + " is complete", () -> rollouts.size() >= wanted);
        }
        super.stop();
    }

    @Override
    public Count count() {
        return new Count(requests.size(), 0);
    }

    @Override
    public List<Finding> verify(FinalState truth) {
        // Other faults than this one may hit the gateway, or cut it off from the instances.
        List<Timeline.Stretch> outages = stage.timeline().troubles().stream()
                .filter(fault -> !fault.name().equals("kill-busy"))
                .map(Timeline.FaultPeriod::stretch)
                .toList();
        List<Request> checked = requests.stream()
                .filter(request -> outages.stream().noneMatch(request.time()::touches))
                .toList();
        meridian("app delete " + application + " --purge --yes");
        return List.of(
                finding("exactly the defective releases fail", DeployChecker.outcomes(rollouts)),
                finding("no request fails in a release", DeployChecker.requests(checked, rollouts)),
                finding(
                        "migrations run once, and one at a time",
                        DeployChecker.exclusive(DeployChecker.lives(Folders.read(reports.resolve("migrations"))))));
    }

    @Override
    public void save(Path histories) {
        Folders.write(histories.resolve(name() + ".txt"), Finding.lines(rollouts) + Finding.lines(requests));
    }
}
