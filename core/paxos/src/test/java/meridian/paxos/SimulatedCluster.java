package meridian.paxos;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.testkit.History;
import meridian.testkit.Linearizability;
import meridian.testkit.Model;
import meridian.testkit.SeededRandomness;
import meridian.testkit.Simulation;

/** Nodes with the real acceptor, proposer and codec, on a test-controlled network. */
final class SimulatedCluster {
    static final Duration TIMEOUT = Duration.ofMillis(400);
    private static final int PAGE_KEYS = 2;

    final Simulation simulation;
    final List<Node> nodes;
    final History<Ask, String> history = new History<>();
    Configuration catalogue;
    Network network = (_, _, _) -> List.of(Duration.ofMillis(1));

    private final Mistake mistake;
    private final Proposer.Limits limits;
    private final SeededRandomness random;

    interface Network {
        /** When a request or a response arrives: never, once or several times. */
        List<Duration> delays(int from, int to, Object message);
    }

    /** Each returns the previous value; an empty one is absent. An append reveals duplicate execution. */
    record Ask(Kind kind, String key, String value) {
        enum Kind {
            GET,
            PUT,
            CREATE,
            APPEND,
            DELETE
        }

        String after(String before) {
            return switch (kind) {
                case GET -> before;
                case PUT -> value;
                case CREATE -> before.isEmpty() ? value : before;
                case APPEND -> before + value;
                case DELETE -> "";
            };
        }

        Content apply(Content current, long revision) {
            Bytes next = Bytes.utf8(after(current.value().toUtf8()));
            if (next.equals(current.value())) {
                return current;
            }
            return next.isEmpty() ? Content.deleted(revision) : current.put(next, revision);
        }
    }

    SimulatedCluster(Simulation simulation, int acceptors, int writersMax, Mistake mistake) {
        this.simulation = simulation;
        this.mistake = mistake;
        this.random = simulation.fork();
        this.limits = new Proposer.Limits(Duration.ofSeconds(5), writersMax, 1 << 10);
        this.catalogue = new Configuration(
                1,
                IntStream.range(0, acceptors)
                        .mapToObj(i -> new AcceptorId(new NodeId("n" + i), 0, 1))
                        .toList(),
                List.of());
        this.nodes = IntStream.range(0, acceptors + 2).mapToObj(Node::new).toList();
    }

    Node node(AcceptorId acceptor) {
        return nodes.get(acceptor.node().name().charAt(1) - '0');
    }

    void publish(Configuration next) {
        catalogue = next;
        nodes.forEach(node -> node.known = next);
    }

    /**
     * A value with which no response begins is never read, whatever is appended to it. The model treats all such values as one, so the
     * search need not try each order of the appends whose outcome is unknown.
     */
    void requireLinearizable() {
        List<String> responses = history.operations().stream()
                .map(call -> call.ending() instanceof History.Completion.Responded<String> to ? to.output() : "")
                .toList();
        Linearizability.requireByKey(
                new Model<String, Ask, String>() {
                    @Override
                    public String initial() {
                        return "";
                    }

                    @Override
                    public Model.Next<String, String> next(String state, Ask request) {
                        String after = request.after(state);
                        boolean mayBeRead = responses.stream().anyMatch(response -> response.startsWith(after));
                        return new Model.Next<>(mayBeRead ? after : "never read", state);
                    }
                },
                history.operations(),
                Ask::key);
    }

    final class Node implements ProposerRuntime {
        final int number;
        MemoryStorage storage = new MemoryStorage(mistake);
        Configuration known = catalogue;
        Proposer proposer = new Proposer(this, limits);
        long clockOffsetMillis;
        long incarnation;
        private int life;

        Node(int number) {
            this.number = number;
        }

        /** Its id in the catalogue, or from the next epoch on. */
        AcceptorId id() {
            return catalogue.acceptors().stream()
                    .filter(each -> node(each) == this && each.incarnation() == incarnation)
                    .findFirst()
                    .orElseGet(() -> new AcceptorId(new NodeId("n" + number), incarnation, catalogue.epoch() + 1));
        }

        Acceptor acceptor() {
            return new Acceptor(incarnation, storage, PAGE_KEYS);
        }

        void crash() {
            life++;
            storage.crash();
            proposer = new Proposer(this, limits);
        }

        void loseFolder() {
            crash();
            storage = new MemoryStorage(mistake);
            incarnation += mistake == Mistake.LOST_FOLDER_ANSWERS ? 0 : 1;
        }

        CompletableFuture<Outcome<String>> request(Ask request) {
            History.Call<Ask, String> call = history.invoke("n" + number, request);
            CompletableFuture<Outcome<String>> ended = new CompletableFuture<>();
            Consumer<Outcome<Content>> end = before -> {
                Outcome<String> outcome = before.map(content -> content.value().toUtf8());
                simulation.note("n" + number + " " + request + " " + outcome);
                switch (outcome) {
                    case Outcome.Applied<String>(String value) -> call.responded(value);
                    case Outcome.NotApplied<String> _ -> call.neverHappened();
                    case Outcome.Unknown<String> _ -> {}
                }
                ended.complete(outcome);
            };
            if (request.kind == Ask.Kind.GET) {
                proposer.read(Bytes.utf8(request.key), end);
            } else {
                proposer.change(
                        Bytes.utf8(request.key),
                        request::apply,
                        outcome -> end.accept(outcome.map(Change.Applied::before)));
            }
            return ended;
        }

        @Override
        public void send(Request.Envelope sent, Consumer<Response> reply) {
            if (mistake.skips(sent.request())) {
                after(Duration.ZERO, () -> reply.accept(new Response.Done()));
                return;
            }
            int asker = life;
            AtomicBoolean responded = new AtomicBoolean();
            Consumer<Response> once = response -> {
                if (life == asker && !responded.getAndSet(true)) {
                    reply.accept(response);
                }
            };
            after(TIMEOUT, () -> once.accept(new Response.Unavailable()));
            Request.Envelope envelope = mistake.distort(
                    sent, known.acceptors().get(number % known.acceptors().size()));
            Node target = node(envelope.to());
            network.delays(number, target.number, envelope.request())
                    .forEach(there -> simulation.after(there, () -> {
                        Response response = mistake.distort(target.respond(envelope));
                        network.delays(target.number, number, response)
                                .forEach(back -> simulation.after(back, () -> once.accept(response)));
                    }));
        }

        private Response respond(Request.Envelope envelope) {
            Request request = PaxosCodec.request(new ByteReader(
                    PaxosCodec.write(new ByteWriter(200), envelope.request()).toArray()));
            Response response = acceptor()
                    .respond(List.of(new Request.Envelope(envelope.epoch(), envelope.to(), request)))
                    .getFirst();
            if (request instanceof Request.Remove removal
                    && storage.get(removal.key()).isEmpty()) {
                simulation.fault("tombstone removed");
            }
            return PaxosCodec.response(new ByteReader(
                    PaxosCodec.write(new ByteWriter(200), response).toArray()));
        }

        @Override
        public void after(Duration delay, Runnable action) {
            int asker = life;
            simulation.after(delay, () -> {
                if (life == asker) {
                    action.run();
                }
            });
        }

        @Override
        public Configuration configuration() {
            return known;
        }

        @Override
        public long unixMillis() {
            return 1_000_000_000 + simulation.now().toMillis() + clockOffsetMillis;
        }

        @Override
        public long nanos() {
            return simulation.ticker().nanos();
        }

        @Override
        public long nextLong() {
            return random.nextLong();
        }
    }
}
