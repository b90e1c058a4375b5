package meridian.zookeeper;

import static meridian.server.Refusal.Code.UNAVAILABLE;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.api.Endpoints;
import meridian.api.Request;
import meridian.base.NodeId;
import meridian.cluster.Rpc;
import meridian.component.NodeContext;
import meridian.server.Refusal;

/** The handlers of {@link ZkApi}. The server checks the permissions on paths. */
record ZkOperations(NodeContext node, RunningZooKeeper running, Ensembles ensembles) {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    void register() {
        node.services().offer(ZkOperations.class, this);
        Rpc<Boolean, ZkApi.Session[]> sessions = node.cluster()
                .rpc(
                        Rpc.Spec.bulk("zookeeper-sessions", Boolean.class, ZkApi.Session[].class),
                        _ -> running.process()
                                .orElseThrow(() -> new Refusal(UNAVAILABLE, "ZooKeeper does not run on this node."))
                                .call(ServerApi.SESSIONS, true, TIMEOUT)
                                .join());
        Endpoints api = node.api().forUsersOf(ZkApi.KIND);
        api.read(ZkApi.EXECUTE, (request, operation) -> running.awaitServing().execute(request.caller(), operation));
        api.local(ZkApi.SERVERS, (request, _) -> {
            requireAny(request);
            return ensembles.current().stream().flatMap(this::servers).toArray(ZkApi.ServerStatus[]::new);
        });
        api.local(ZkApi.SESSIONS, (request, _) -> {
            requireAny(request);
            return sessions.callAll(true, TIMEOUT).join().values().stream()
                    .flatMap(Stream::of)
                    .filter(session ->
                            request.user().isUnlimited() || session.user().equals(request.owner()))
                    .toArray(ZkApi.Session[]::new);
        });
        api.audited(ZkApi.RECOVER, (request, survivor) -> {
            request.requireRoot(survivor);
            ensembles.recover(survivor);
            return true;
        });
    }

    /** Deletes all znodes, without starting ZooKeeper. */
    void deleteAll() throws InterruptedException {
        boolean found = running.process().isPresent();
        while (found) {
            ServerProcess server = running.awaitServing();
            found = false;
            for (String name : server.execute(Caller.ANONYMOUS, new ZkApi.Operation(ZkApi.Verb.GET, "/", null, 0))
                    .children()) {
                if (!name.equals("zookeeper")) {
                    server.execute(Caller.ANONYMOUS, new ZkApi.Operation(ZkApi.Verb.DELETE_TREE, "/" + name, null, 0));
                    found = true;
                }
            }
        }
    }

    private static void requireAny(Request request) {
        request.require(
                "",
                Optional.of("Permission denied: a role must grant a path with `--on znode`.")
                        .filter(_ -> !request.user().hasAny(ZkApi.KIND)));
    }

    private Stream<ZkApi.ServerStatus> servers(Ensemble ensemble) {
        Map<NodeId, ServerApi.Report> survey = running.survey();
        return node.cluster().members().stream()
                .flatMap(member -> Stream.ofNullable(
                                ensemble.servers().get(member.node().name()))
                        .map(server -> {
                            ServerApi.Report report = survey.getOrDefault(member.node(), ServerApi.Report.NONE);
                            String idle = report.id() == 0 ? "down" : "looking";
                            return new ZkApi.ServerStatus(
                                    member.node().name(),
                                    member.site().region(),
                                    server.id(),
                                    ensemble.isVoter(member.node().name()),
                                    report.isServing() ? report.role() : idle,
                                    "0x" + Long.toHexString(report.zxid()),
                                    report.znodes(),
                                    report.connections());
                        }));
    }
}
