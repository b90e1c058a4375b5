package meridian.bench;

import java.util.List;
import meridian.base.Address;
import meridian.base.Ticker;

/** What a number of clients in this process do at the same time, each waiting for its answers. */
public interface ClientWorkload extends Workload {
    /** Connects the clients to these endpoints. */
    Clients connect(List<Address> endpoints);

    @Override
    default Traffic begin(List<Address> endpoints, Ticker ticker) {
        return ClientTraffic.begin(connect(endpoints), ticker);
    }
}
