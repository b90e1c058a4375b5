package meridian.console;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import meridian.component.ConsolePage;
import meridian.component.NodeContext;
import meridian.component.NodeReport;
import meridian.component.Operations;
import meridian.component.PageGuard;
import meridian.component.PageProblem;
import meridian.component.RunningComponent;
import meridian.console.cluster.ClusterPage;
import meridian.console.cluster.ClusterWatch;
import meridian.console.cluster.NodeFacts;
import meridian.console.cluster.NodeQuestions;
import meridian.console.data.AccessPage;
import meridian.console.data.AuditPage;
import meridian.console.data.KeyEvents;
import meridian.console.data.KeysPage;
import meridian.console.data.SettingsPage;
import meridian.console.history.History;
import meridian.console.history.HistoryPage;
import meridian.server.HttpAnswer;
import meridian.server.HttpPage;

/** The console of one node while it runs. */
final class Console implements RunningComponent {
    private final History history;
    private final ClusterWatch watch;
    private final Map<String, HttpPage> pages;

    private Console(History history, ClusterWatch watch, Map<String, HttpPage> pages) {
        this.history = history;
        this.watch = watch;
        this.pages = Map.copyOf(pages);
    }

    static Console start(ConsoleConfig config, NodeContext node) {
        Path folder = node.folder().resolve("console");
        node.ports().disk().makeFolders(folder);
        NodeReport report = node.use(NodeReport.class);
        History history = History.start(
                folder,
                config.historyStep(),
                report.components().stream().flatMap(each -> each.charts().stream()),
                node.metrics(),
                node.ports());
        Map<String, ConsolePage> declared = new LinkedHashMap<>();
        report.components().forEach(each -> each.page().ifPresent(page -> declared.put(each.name(), page)));
        HistoryPage charts = new HistoryPage(history, node.ports().clock());
        NodeFacts facts = new NodeFacts(report, node.ports().disk(), node.folder(), history::latest);
        AuditPage audit = new AuditPage(node.ports().disk(), node.folder());
        SettingsPage settings = new SettingsPage(report);
        AccessPage access =
                new AccessPage(node.store().accounts(), report, node.ports().clock());
        PageGuard guard = new PageGuard(node);
        SessionPage session = new SessionPage(node, guard, List.copyOf(declared.values()));
        NodeQuestions questions = new NodeQuestions(
                node.cluster(),
                Map.of(
                        "facts",
                        _ -> facts.tell(),
                        HistoryPage.ABOUT,
                        charts::tell,
                        AuditPage.ABOUT,
                        audit::tell,
                        SettingsPage.ABOUT,
                        _ -> settings.tell(),
                        AccessPage.ABOUT,
                        _ -> access.tell(),
                        SessionPage.LOGOUT,
                        session::revoke));
        ClusterWatch watch = ClusterWatch.start(node.clusterName(), node.cluster(), folder, questions, node.ports());
        node.operations().handle(Operations.INSPECT, _ -> ClusterPage.inspection(watch.afresh(), declared));
        Map<String, HttpPage> pages = new HashMap<>();
        addSite(pages);
        addSession(pages, session, guard, questions);
        EventsPage events = new EventsPage(watch, guard, declared);
        pages.put("GET /api/cluster", guard.forUsers(_ -> HttpAnswer.json(HttpAnswer.OK, cluster(watch, declared))));
        pages.put("GET /api/places", guard.forUsers(_ -> places(config)));
        pages.put("GET /api/events", guard.forUsers(events::answer));
        pages.put("GET /api/history/names", guard.forUsers(_ -> charts.names()));
        pages.put("GET /api/history", guard.forUsers(question -> charts.show(question, questions)));
        pages.put("GET /api/audit", guard.forRoot(question -> audit.show(question, questions)));
        pages.put("GET /api/config", guard.forRoot(_ -> settings.show(questions)));
        pages.put("GET /api/access", guard.forRoot(_ -> access.show(questions)));

        addKeys(pages, node, guard);
        return new Console(history, watch, pages);
    }

    private static HttpAnswer places(ConsoleConfig config) {
        ObjectNode places = JsonNodeFactory.instance.objectNode();
        config.places()
                .forEach((region, place) ->
                        places.putArray(region).add(place.latitude()).add(place.longitude()));
        return HttpAnswer.json(HttpAnswer.OK, places);
    }

    private static void addSite(Map<String, HttpPage> pages) {
        Site site = new Site(Console.class.getClassLoader());
        pages.put("GET /", HttpPage.of(Site::redirect));
        pages.put("GET /console", HttpPage.of(Site::redirect));
        pages.put("GET /console/*", site::answer);
    }

    private static void addSession(
            Map<String, HttpPage> pages, SessionPage session, PageGuard guard, NodeQuestions nodes) {
        pages.put("GET /api/session", guard.forAll(session::show));
        pages.put("POST /api/session", guard.forAll(session::logIn));
        pages.put("DELETE /api/session", guard.forAll(question -> session.logOut(question, nodes)));
    }

    private static void addKeys(Map<String, HttpPage> pages, NodeContext node, PageGuard guard) {
        KeysPage keys = new KeysPage(node.store(), node.audit());
        pages.put("GET /api/keys", guard.forUsers(keys::list));
        pages.put("GET /api/keys/watch", guard.forUsers(new KeyEvents(node.store())::watch));
        pages.put("GET /api/key", guard.forUsers(keys::show));
        pages.put("GET /api/key/history", guard.forUsers(keys::history));
        pages.put("PUT /api/key", guard.forUsers(keys::put));
        pages.put("DELETE /api/key", guard.forUsers(keys::delete));
    }

    private static ObjectNode cluster(ClusterWatch watch, Map<String, ConsolePage> declared) {
        try {
            return ClusterPage.of(watch.now(), declared);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PageProblem(HttpAnswer.UNAVAILABLE, "The node is stopping.");
        }
    }

    @Override
    public Map<String, HttpPage> pagesByPath() {
        return pages;
    }

    @Override
    public void close() {
        watch.close();
        history.close();
    }
}
