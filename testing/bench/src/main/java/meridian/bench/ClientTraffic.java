package meridian.bench;

import java.time.Duration;
import java.util.List;
import meridian.base.Ticker;
import meridian.bench.report.Window;

/** Clients in this process, kept busy by a closed loop. */
record ClientTraffic(Clients clients, ClosedLoop loop) implements Traffic {
    static ClientTraffic begin(Clients clients, Ticker ticker) {
        return new ClientTraffic(clients, ClosedLoop.start(clients.operations(), ticker));
    }

    @Override
    public void run(Duration duration) {
        loop.run(duration);
    }

    @Override
    public void openWindow() {
        loop.openWindow();
    }

    @Override
    public Window closeWindow() {
        return loop.closeWindow();
    }

    @Override
    public List<Long> processIds() {
        return List.of(ProcessHandle.current().pid());
    }

    @Override
    public void close() {
        try (Clients _ = clients) {
            loop.close();
        }
    }
}
