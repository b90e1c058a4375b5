package meridian.edge.guard;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import meridian.base.Bytes;
import meridian.edge.request.Reply;
import meridian.edge.request.Request;
import meridian.server.config.ConfigFile;
import meridian.testkit.SeededRandomness;
import meridian.testkit.SimulatedClock;
import meridian.testkit.SimulatedDisk;
import meridian.testkit.SimulatedTicker;

/** Test-controlled dependencies of guards. */
final class GuardFixture {
    private static final Path FOLDER = Path.of("/edge");

    final SimulatedTicker ticker = new SimulatedTicker();
    final SimulatedClock clock = new SimulatedClock(ticker);
    final SimulatedDisk disk = new SimulatedDisk(new SeededRandomness(1));
    final Ports ports;

    GuardFixture() {
        SeededRandomness randomness = new SeededRandomness(2);
        ports = new Ports(clock, ticker, randomness, disk, Optional.empty());
    }

    void write(String file, String content) {
        disk.replace(FOLDER.resolve(file), Bytes.utf8(content).array());
    }

    Guard guard(String yaml) {
        return new Guard(ConfigFile.read(yaml, FOLDER, GuardConfig::read), ports);
    }

    /** The guard's decision, awaited if necessary. */
    static Optional<Reply> respond(Guard guard, Request request) throws Exception {
        Reply refusal = guard.refuse(request);
        if (refusal != null) {
            return Optional.of(refusal);
        }
        CompletionStage<Optional<Reply>> requested = guard.request(request);
        return requested == null
                ? Optional.empty()
                : requested.toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    /** The reply's status, or 0 if the request passes. */
    static int status(Guard guard, Request request) throws Exception {
        return respond(guard, request).map(reply -> reply.status().code()).orElse(0);
    }
}
