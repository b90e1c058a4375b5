package meridian.console;

import java.time.Duration;
import java.util.Map;
import meridian.component.ConsolePage;
import meridian.component.AdminAuth;
import meridian.component.HttpException;
import meridian.console.cluster.ClusterPage;
import meridian.console.cluster.ClusterView;
import meridian.console.cluster.ClusterMonitor;
import meridian.server.AdminResponse;
import meridian.server.AdminRequest;
import meridian.server.HttpStream;
import meridian.store.NotPermitted;

/** Tells a page how the cluster is, as long as the page is there and its user may know. */
record EventsPage(ClusterMonitor watch, AdminAuth guard, Map<String, ConsolePage> pages) {
    private static final Duration TICK = Duration.ofSeconds(15);

    AdminResponse answer(AdminRequest question) {
        return AdminResponse.events(reader -> {
            try {
                tell(reader, question);
            } catch (NotPermitted | HttpException _) {
                // Who has logged out, or may no more, asks again and is told why not.
            }
        });
    }

    private void tell(HttpStream.Reader reader, AdminRequest question) throws InterruptedException {
        ClusterView told = watch.now();
        reader.send(ServerEvent.of("cluster", ClusterPage.of(told, pages)));
        while (true) {
            ClusterView next = watch.after(told.at(), TICK);
            // It counts as a use of the login, which so lasts for as long as somebody looks at the page.
            guard.requireLogin(guard.identify(question));
            reader.send(
                    next.at() == told.at() ? ServerEvent.TICK : ServerEvent.of("cluster", ClusterPage.of(next, pages)));
            told = next;
        }
    }
}
