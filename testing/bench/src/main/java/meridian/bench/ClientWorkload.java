package meridian.bench;

import java.util.List;
import meridian.base.Address;
import meridian.base.Ticker;

/** A workload of concurrent in-process clients, each waiting for its responses. */
public interface ClientWorkload extends Workload {
    /** Connects the clients to these endpoints. */
    Clients connect(List<Address> endpoints);

    @Override
    default Traffic begin(List<Address> endpoints, Ticker ticker) {
        return ClientTraffic.begin(connect(endpoints), ticker);
    }
}
