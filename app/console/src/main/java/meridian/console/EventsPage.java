package meridian.console;

import java.time.Duration;
import java.util.Map;
import meridian.component.AdminAuth;
import meridian.component.ConsolePage;
import meridian.console.cluster.ClusterMonitor;
import meridian.console.cluster.ClusterPage;
import meridian.console.cluster.ClusterView;
import meridian.server.AdminRequest;
import meridian.server.AdminResponse;
import meridian.server.HttpStream;
import meridian.server.Refusal;
import meridian.store.NotPermitted;

/** Streams the cluster status to a page while it is open and its user is authorized. */
record EventsPage(ClusterMonitor watch, AdminAuth guard, Map<String, ConsolePage> pages) {
    private static final Duration TICK = Duration.ofSeconds(15);

    AdminResponse respond(AdminRequest question) {
        return AdminResponse.events(reader -> {
            try {
                report(reader, question);
            } catch (NotPermitted | Refusal _) {
                // After a logout or a lost permission, the page reconnects and gets the error.
            }
        });
    }

    private void report(HttpStream.Reader reader, AdminRequest question) throws InterruptedException {
        ClusterView reported = watch.now();
        reader.send(ServerEvent.of("cluster", ClusterPage.of(reported, pages)));
        while (true) {
            ClusterView next = watch.after(reported.at(), TICK);
            // Counts as session activity, so the login stays valid while the page is open.
            guard.requireLogin(guard.identify(question));
            reader.send(
                    next.at() == reported.at()
                            ? ServerEvent.TICK
                            : ServerEvent.of("cluster", ClusterPage.of(next, pages)));
            reported = next;
        }
    }
}
