package meridian.bench;

import java.util.List;

/** The clients' operations, and the action that disconnects them. */
public record ConnectedClients(Runnable disconnect, List<Operation> operations) implements Clients {
    public ConnectedClients {
        operations = List.copyOf(operations);
    }

    @Override
    public void close() {
        disconnect.run();
    }
}
