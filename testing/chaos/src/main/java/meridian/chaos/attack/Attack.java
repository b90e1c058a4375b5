package meridian.chaos.attack;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import meridian.base.Address;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Threads;

/**
 * Attacks by an unauthenticated client, or a user with few or no permissions. Each takes some seconds and always terminates.
 */
public enum Attack {
    UNFINISHED_CALLS("calls with large headers that never send a request") {
        @Override
        void strike(Target target) throws IOException {
            try (RawConnection line = RawConnection.unauthenticated(target.client(), TIMEOUT)) {
                line.ignoreResponses();
                line.send(Frames.hello());
                for (int i = 0; i < 30_000; i++) {
                    line.send(Frames.call(2 * i + 1, "/etcdserverpb.KV/Range", 7_000));
                }
                Threads.sleep(HOLD);
            }
        }
    },

    NESTED_TRANSACTIONS("transactions of 60,000 steps") {
        @Override
        void strike(Target target) throws IOException {
            List<String> steps = new ArrayList<>();
            for (int i = 0; i < 30_000; i++) {
                steps.add("{\"request_delete_range\":{\"key\":\"%1$s\"}},{\"request_put\":{\"key\":\"%1$s\"}}"
                        .formatted(Texts.base64(Integer.toString(i, Character.MAX_RADIX))));
            }
            String body = "{\"success\":[" + String.join(",", steps) + "]}";
            for (int i = 0; i < 5; i++) {
                respond(target.client(), Texts.post("/v3/kv/txn", body));
                for (Attacker attacker : target.attackers()) {
                    respond(target.client(), Texts.post("/v3/kv/txn", body, attacker.header()));
                }
            }
        }
    },

    UNFINISHED_BODIES("requests that lack their last bytes") {
        @Override
        void strike(Target target) throws IOException {
            String begun = Texts.post("/v3/kv/put", "x".repeat(1_400_000));
            hold(target.client(), 60, begun.substring(0, begun.length() - 1));
        }
    },

    IDLE_FRAMES("empty HTTP/2 frames") {
        @Override
        void strike(Target target) throws IOException {
            for (int type : new int[] {Frames.SETTINGS, Frames.DATA, Frames.RST_STREAM}) {
                int stream = type == Frames.SETTINGS ? 0 : 1;
                byte[] content = new byte[type == Frames.RST_STREAM ? 4 : 0];
                repeat(target.client(), 20, 20_000, Frames.frame(type, 0, stream, content));
            }
        }
    },

    BROKEN_FRAMES("connections that break the rules of HTTP/2") {
        @Override
        void strike(Target target) throws IOException {
            repeat(target.client(), 1_500, 1, Frames.frame(Frames.DATA, 0, 0, new byte[10]));
            repeat(target.client(), 1_500, 1, Frames.frame(Frames.HEADERS, 4, 1, new byte[] {-1, -1, -1, -1}));
        }
    },

    LOGINS("logins with names of a megabyte, and guesses") {
        @Override
        void strike(Target target) throws IOException {
            for (int i = 0; i < 60; i++) {
                respond(target.client(), login(i + "x".repeat(1_000_000)));
            }
            for (int i = 0; i < 300; i++) {
                respond(target.client(), login("root" + i % 7));
            }
        }

        private static String login(String name) {
            return Texts.post("/v3/auth/authenticate", "{\"name\":\"" + name + "\",\"password\":\"guess\"}");
        }
    },

    SILENCE("silent connections") {
        @Override
        void strike(Target target) throws IOException {
            for (Address port : List.of(
                    target.client(),
                    target.metrics(),
                    target.gateway(),
                    target.place().peer(),
                    target.place().port("cache"),
                    target.s3(),
                    target.place().port("kafka"))) {
                hold(port, 300, "");
            }
        }
    },

    KAFKA_SIZES("Kafka requests that declare megabytes and never complete") {
        @Override
        void strike(Target target) throws IOException {
            ProtocolAttacks.kafkaSizes(target);
        }
    },

    KAFKA_NAMES("thousands of long names that Kafka refuses") {
        @Override
        void strike(Target target) throws IOException {
            ProtocolAttacks.kafkaNames(target);
        }
    },

    CACHE_REQUESTS("unfinished commands, scripts and patterns for the cache") {
        @Override
        void strike(Target target) throws IOException {
            ProtocolAttacks.cache(target, "");
            ProtocolAttacks.cache(target, target.guest().respLogin());
        }
    },
    CACHE_SCRIPTS("the same from users who may run scripts") {
        @Override
        void strike(Target target) throws IOException {
            ProtocolAttacks.cache(target, target.reader().respLogin());
            ProtocolAttacks.cache(target, target.owner().respLogin());
        }
    },

    S3_BODIES("unfinished forms and large batch deletes") {
        @Override
        void strike(Target target) throws IOException {
            ProtocolAttacks.s3(target);
        }
    },

    OPERATIONS("every operation with hostile text, and large requests at once") {
        @Override
        void strike(Target target) throws IOException {
            GrantAttacks.operations(target);
        }
    },
    WAITING_OPERATIONS("many operations that wait") {
        @Override
        void strike(Target target) throws IOException {
            GrantAttacks.waitingOperations(target);
        }
    },
    DEPLOY_REQUESTS("files whose differences are huge, and many verifications of a build at once") {
        @Override
        void strike(Target target) {
            DeployAttacks.requests(target);
        }
    },

    DEPLOYED_JOBS("jobs that expand their variables, or fill the disk") {
        @Override
        void strike(Target target) {
            DeployAttacks.jobs(target);
        }
    },

    LARGE_ENTRIES("small requests that copy, return or delete many keys") {
        @Override
        void strike(Target target) throws IOException {
            GrantAttacks.largeEntries(target);
        }
    },
    REGISTRY_REQUESTS("blocking queries and large documents for the registry") {
        @Override
        void strike(Target target) throws IOException {
            GrantAttacks.registry(target);
        }
    },
    SUBSCRIPTIONS("a large message for thousands of subscriptions") {
        @Override
        void strike(Target target) throws IOException {
            GrantAttacks.messaging(target);
        }
    },
    FILE_HEADERS("unusual conditional and range headers for a file") {
        @Override
        void strike(Target target) throws IOException {
            for (String name :
                    List.of("If-Modified-Since", "If-Unmodified-Since", "If-Range", "If-None-Match", "Range")) {
                for (String value :
                        List.of("x".repeat(65), "9".repeat(4_000), "bytes=" + "0-0,".repeat(500), "bytes=-")) {
                    respond(target.gateway(), Texts.get("/files/page.txt", name + ": " + value));
                }
            }
        }
    },
    KAFKA_PROCESS("Kafka's process is suspended, and then killed") {
        @Override
        void strike(Target target) throws IOException {
            ProtocolAttacks.kafkaProcess(target);
        }
    },

    OTHER_SPELLINGS("other spellings of a guarded gateway path") {
        @Override
        void strike(Target target) throws IOException {
            for (String path :
                    List.of("/admin/a", "//admin/a", "/%2fadmin/a", "/x/..%2fadmin/a", "/x/%2e%2e/admin/a")) {
                String response = respond(target.gateway(), Texts.get(path));
                if (!response.startsWith("HTTP/1.1 4")) {
                    throw new ChaosFailure("The gateway let an unauthenticated client have " + path + ": " + response);
                }
            }
        }
    };

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration HOLD = Duration.ofSeconds(2);

    private final String meaning;

    Attack(String meaning) {
        this.meaning = meaning;
    }

    /** Its name on the command line. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String meaning() {
        return meaning;
    }

    /**
     * Whether it necessarily delays the clients of this protocol. A shard of the cache runs one script at a time, and a space applies one
     * entry at a time. All but the gateway and Kafka read the default space.
     */
    public boolean interrupts(LegitimateClient.Use use) {
        return switch (this) {
            case KAFKA_PROCESS -> use == LegitimateClient.Use.KAFKA;
            case CACHE_SCRIPTS -> use == LegitimateClient.Use.CACHE;
            case LARGE_ENTRIES -> use != LegitimateClient.Use.GATEWAY && use != LegitimateClient.Use.KAFKA;
            default -> false;
        };
    }

    /** Throws when the node closes the connection, as it eventually should. */
    abstract void strike(Target target) throws IOException;

    public void on(Target target) {
        try {
            strike(target);
        } catch (IOException _) {
            // The node has closed the connection.
        }
    }

    static String respond(Address to, String request) {
        try (RawConnection line = RawConnection.unauthenticated(to, TIMEOUT)) {
            line.send(request);
            return line.readToEnd();
        } catch (IOException e) {
            return e.toString();
        }
    }

    static void hold(Address to, int connections, String begun) throws IOException {
        List<RawConnection> lines = new ArrayList<>();
        try {
            for (int i = 0; i < connections; i++) {
                RawConnection line = RawConnection.unauthenticated(to, TIMEOUT);
                lines.add(line);
                line.ignoreResponses();
                try {
                    line.send(begun);
                } catch (IOException _) {
                    // The node has closed this one; the next gets another connection.
                }
            }
            Threads.sleep(HOLD);
        } finally {
            for (RawConnection line : lines) {
                line.close();
            }
        }
    }

    private static void repeat(Address to, int connections, int times, byte[] frame) throws IOException {
        byte[] all = new byte[frame.length * times];
        for (int i = 0; i < times; i++) {
            System.arraycopy(frame, 0, all, i * frame.length, frame.length);
        }
        for (int i = 0; i < connections; i++) {
            try (RawConnection line = RawConnection.unauthenticated(to, TIMEOUT)) {
                line.ignoreResponses();
                line.send(Frames.hello());
                line.send(all);
            } catch (IOException _) {
                // The node closed it midway; the next gets another connection.
            }
        }
    }
}
