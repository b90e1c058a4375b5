package meridian.console;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import meridian.component.AdminAuth;
import meridian.component.ComponentStatus;
import meridian.component.ConsolePage;
import meridian.component.NodeContext;
import meridian.component.NodeReport;
import meridian.component.RunningComponent;
import meridian.console.cluster.ClusterMonitor;
import meridian.console.cluster.ClusterPage;
import meridian.console.cluster.NodeDetails;
import meridian.console.cluster.NodeQueries;
import meridian.console.cluster.ProblemWebhook;
import meridian.console.data.Certificates;
import meridian.console.data.KeysPage;
import meridian.console.data.SettingsPage;
import meridian.console.history.History;
import meridian.console.history.HistoryPage;
import meridian.server.AdminHandler;
import meridian.server.AdminResponse;
import meridian.server.Json;
import meridian.server.Refusal;

/** The running console of one node. */
record Console(
        History history, ClusterMonitor watch, Optional<ProblemWebhook> webhook, Map<String, AdminHandler> pagesByPath)
        implements RunningComponent {
    private static final Duration WEBHOOK_INTERVAL = Duration.ofSeconds(2);

    static Console start(ConsoleConfig config, NodeContext node) {
        Path folder = node.folder().resolve("console");
        node.environment().disk().createFolders(folder);
        NodeReport report = node.report();
        History history = History.start(
                folder,
                config.historyStep(),
                report.components().stream().flatMap(each -> each.charts().stream()),
                node.metrics(),
                node.environment());
        Map<String, ConsolePage> declared = new LinkedHashMap<>();
        report.components().forEach(each -> each.page().ifPresent(page -> declared.put(each.name(), page)));
        HistoryPage charts = new HistoryPage(history, node.environment().clock());
        NodeDetails facts = new NodeDetails(report, node.environment().disk(), node.folder(), history::latest);

        SettingsPage settings = new SettingsPage(report);

        AdminAuth guard = new AdminAuth(node);
        SessionPage session = new SessionPage(node, guard, List.copyOf(declared.values()));
        NodeQueries questions = new NodeQueries(
                node.cluster(),
                Map.of(
                        "facts",
                        _ -> facts.publish(),
                        HistoryPage.ABOUT,
                        charts::report,
                        SettingsPage.ABOUT,
                        _ -> settings.publish(),
                        Certificates.ABOUT,
                        _ -> new Certificates(report).publish(),
                        SessionPage.LOGOUT,
                        session::revoke));
        ClusterMonitor watch = new ClusterMonitor(
                node.locality().cluster(), node.cluster(), folder, questions, report.survey(), node.environment());
        watch.start();
        node.api()
                .forAllUsers()
                .local(NodeReport.OF_CLUSTER, (_, _) -> ClusterPage.inspection(watch.refresh(), declared));
        node.api().forRoot().local(Certificates.LIST, (_, _) -> Certificates.list(questions));

        Map<String, AdminHandler> pages = new HashMap<>();
        addSite(pages);
        addSession(pages, session, guard, questions);
        EventsPage events = new EventsPage(watch, guard, declared);
        pages.put(
                "GET /api/cluster",
                guard.forUsers(_ -> AdminResponse.json(AdminResponse.OK, cluster(watch, declared))));
        pages.put("GET /api/places", guard.forUsers(_ -> places(config)));
        pages.put("GET /api/events", guard.forUsers(events::respond));
        pages.put("GET /api/history/names", guard.forUsers(_ -> charts.names()));
        pages.put("GET /api/history", guard.forUsers(question -> charts.show(question, questions)));

        pages.put("GET /api/config", guard.forRoot(_ -> settings.show(questions)));

        addKeys(pages, node, guard);
        Optional<ProblemWebhook> webhook = config.webhook()
                .map(endpoint -> new ProblemWebhook(
                        endpoint,
                        config.webhookDelay(),
                        declared,
                        node.environment().disk()));
        webhook.ifPresent(each -> node.jobs().every("webhook", WEBHOOK_INTERVAL, () -> each.report(watch.latest())));
        return new Console(history, watch, webhook, Map.copyOf(pages));
    }

    /** The node adds the error of a webhook that keeps failing. */
    @Override
    public Optional<ComponentStatus> status() {
        return webhook.map(_ -> new ComponentStatus(ComponentStatus.State.READY, "sends problems to a webhook"));
    }

    private static AdminResponse places(ConsoleConfig config) {
        ObjectNode places = Json.object();
        config.places()
                .forEach((region, place) ->
                        places.putArray(region).add(place.latitude()).add(place.longitude()));
        return AdminResponse.json(AdminResponse.OK, places);
    }

    private static void addSite(Map<String, AdminHandler> pages) {
        StaticAssets site = new StaticAssets(Console.class.getClassLoader());
        pages.put("GET /", AdminHandler.of(StaticAssets::redirect));
        pages.put("GET /console", AdminHandler.of(StaticAssets::redirect));
        pages.put("GET /console/*", site::respond);
    }

    private static void addSession(
            Map<String, AdminHandler> pages, SessionPage session, AdminAuth guard, NodeQueries nodes) {
        pages.put("GET /api/session", guard.forAll(session::show));
        pages.put("POST /api/session", guard.forAll(session::logIn));
        pages.put("DELETE /api/session", guard.forAll(question -> session.logOut(question, nodes)));
    }

    private static void addKeys(Map<String, AdminHandler> pages, NodeContext node, AdminAuth guard) {
        KeysPage keys = new KeysPage(node);
        pages.put("GET /api/keys/spaces", guard.forUsers(keys::spaces));
        pages.put("GET /api/keys", guard.forUsers(keys::list));
        pages.put("GET /api/keys/watch", guard.forUsers(keys::watch));
        pages.put("GET /api/key", guard.forUsers(keys::show));
        pages.put("GET /api/key/history", guard.forUsers(keys::history));
        pages.put("PUT /api/key", guard.forUsers(keys::put));
        pages.put("DELETE /api/key", guard.forUsers(keys::delete));
    }

    private static ObjectNode cluster(ClusterMonitor watch, Map<String, ConsolePage> declared) {
        return ClusterPage.of(Refusal.unlessStopping(watch::now), declared);
    }

    @Override
    public void close() {
        webhook.ifPresent(ProblemWebhook::close);
        watch.close();
        history.close();
    }
}
