package meridian.chaos;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import meridian.chaos.base.ChaosFailure;
import meridian.chaos.base.Folders;
import meridian.chaos.host.IsolatedHost;
import meridian.chaos.host.Network;

/** This machine without isolation: ports on loopback, folders on its disk. */
record Loopback() implements Site {
    @Override
    public List<NodeLayout> places(int count, Path folder) {
        return NodeLayout.find(count, folder);
    }

    @Override
    public List<String> command(NodeLayout place, List<String> node) {
        return node;
    }

    @Override
    public String peerSettings(NodeLayout place) {
        return "";
    }

    @Override
    public String clientSettings(NodeLayout place) {
        return "";
    }

    @Override
    public IsolatedHost host(NodeLayout place) {
        throw new ChaosFailure(place.id() + " has no host of its own: all nodes are on this machine");
    }

    @Override
    public Optional<Network> network() {
        return Optional.empty();
    }

    @Override
    public void wipe(NodeLayout place) {
        Folders.delete(place.data());
    }

    @Override
    public void close() {
        // Nothing to clean up.
    }
}
