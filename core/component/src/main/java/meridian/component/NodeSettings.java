package meridian.component;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import meridian.access.AccessConfig;
import meridian.net.TransportSecurity;
import meridian.raft.RaftConfig;
import meridian.server.TlsFiles;
import meridian.server.encryption.EncryptionConfig;
import meridian.store.Store;
import meridian.store.StoreConfig;

/** The sections of the node's own configuration that components build on. */
public record NodeSettings(
        RaftConfig raft,
        StoreConfig store,
        AccessConfig access,
        TransportSecurity peerSecurity,
        Optional<Path> peerSecretFile,
        Optional<EncryptionConfig> encryption,
        Duration keepDeleted) {
    /** Returns the files of the node's certificate for its peers, if it has one. */
    public Optional<TlsFiles> peerTls() {
        return peerSecurity instanceof TransportSecurity.Tls(TlsFiles files) ? Optional.of(files) : Optional.empty();
    }

    /** Returns what this node adds to a port that all nodes listen on. It is 0 unless several nodes share its host. */
    public int portOffset(Store open) {
        return raft.portOffset(open.group().members());
    }
}
