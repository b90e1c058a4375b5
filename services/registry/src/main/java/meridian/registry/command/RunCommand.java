package meridian.registry.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import meridian.command.Failure;
import meridian.command.PasswordSource;
import meridian.server.AdminResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        description = "Registers a process for as long as it runs.",
        footer = {
            "",
            "Exits with the command's exit code. The instance is healthy once its port accepts connections. If this process is",
            "killed, the instance becomes critical after the TTL, and is deregistered a minute later.",
            "",
            "Examples:",
            "  meridian service run web --port 8080 -- python3 -m http.server 8080"
        })
final class RunCommand extends ServiceCommand {
    private static final Duration STARTUP_POLL = Duration.ofMillis(200);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    @Mixin
    private InstanceOptions instance = new InstanceOptions();

    @Parameters(index = "1..*", arity = "1..*", paramLabel = "COMMAND", description = "The command and its arguments.")
    private List<String> command = List.of();

    @Option(names = "--ttl", paramLabel = "SECONDS", description = "The TTL of its heartbeats (default: 10).")
    private int ttlSeconds = 10;

    @Option(names = "--no-wait", description = "Does not wait for the port, for example because it is UDP.")
    private boolean noWait;

    private boolean deregistered;

    @Override
    int run(RegistryClient client, List<String> regions) throws IOException, InterruptedException {
        ObjectNode definition = instance.definition(client);
        String id = definition.path("ID").asText();
        String region = regions.getFirst();
        definition
                .withArrayProperty("Checks")
                .addObject()
                .put("CheckID", "process:" + id)
                .put("Name", "Process")
                .put("TTL", ttlSeconds + "s")
                .put("DeregisterCriticalServiceAfter", "1m");
        client.register(definition, region);
        try {
            Process process = start();
            Thread onSignal = Thread.ofPlatform().unstarted(() -> {
                deregister(client, id, region);
                stop(process);
            });
            Runtime.getRuntime().addShutdownHook(onSignal);
            while (!noWait && !isListening(definition) && !process.waitFor(STARTUP_POLL)) {
                // Still starting.
            }
            while (process.isAlive()) {
                heartbeat(client, definition, region);
                process.waitFor(interval());
            }
            return process.exitValue();
        } finally {
            deregister(client, id, region);
        }
    }

    private Duration interval() {
        return Duration.ofSeconds(ttlSeconds).dividedBy(3);
    }

    private Process start() {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().keySet().removeAll(PasswordSource.VARIABLES);
        try {
            return builder.start();
        } catch (IOException e) {
            throw new Failure(String.valueOf(e.getMessage()), e);
        }
    }

    private static void stop(Process process) {
        List<ProcessHandle> all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        all.forEach(ProcessHandle::destroy);
        process.onExit()
                .completeOnTimeout(process, STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        all.forEach(ProcessHandle::destroyForcibly);
    }

    private boolean isListening(JsonNode definition) {
        try (Socket socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            definition.path("Address").asText(),
                            definition.path("Port").asInt()),
                    (int) interval().toMillis());
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** The process keeps running while the registry is unavailable. */
    private synchronized void heartbeat(RegistryClient client, JsonNode definition, String region) {
        String path = "agent/check/pass/process:"
                + RegistryClient.encode(definition.path("ID").asText()) + "?dc=" + region;
        try {
            if (!deregistered && client.send("PUT", path, "", interval()).status() != AdminResponse.OK) {
                client.register(definition, region);
                client.put(path, "");
            }
        } catch (Failure e) {
            screen.remark("Failed to send a heartbeat; retrying: " + e.getMessage());
        }
    }

    private synchronized void deregister(RegistryClient client, String id, String region) {
        try {
            if (!deregistered) {
                deregistered = true;
                client.put("agent/service/deregister/" + RegistryClient.encode(id) + "?dc=" + region, "");
            }
        } catch (Failure e) {
            screen.remark("Failed to deregister \"" + id + "\", which expires with its TTL: " + e.getMessage());
        }
    }
}
