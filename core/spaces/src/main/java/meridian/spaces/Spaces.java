package meridian.spaces;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import meridian.protocol.CreateSpaceRequest;
import meridian.protocol.SurveyResponse;
import meridian.store.Reply;
import meridian.store.Store;

/** The spaces of the cluster, for faces, and for components that want a group of their own. It asks nobody who they are. */
public interface Spaces {
    /** That of the first group. */
    String DEFAULT = "default";

    /** What the names of components' own spaces begin with. Clients can neither make, use nor delete these. */
    String INTERNAL = "meridian-";

    /** Done when the catalogue has it. Nodes open it a moment later. What makes no sense is not applied, with the reason. */
    CompletableFuture<Reply<Boolean>> create(CreateSpaceRequest request);

    CompletableFuture<Reply<Boolean>> delete(String name);

    CompletableFuture<Reply<Boolean>> setHome(String name, String region);

    CompletableFuture<SurveyResponse> survey();

    /** Writes all but the internal ones into the folder, as {@link SpaceBackup} has them. Blocks. */
    void export(Path folder);

    /** About what that takes. */
    long exportBytes();

    /** Is it in the catalogue, as far as this node knows? */
    boolean exists(String name);

    /** Tells of the spaces that can be served here, now and later. */
    void listen(Listener listener);

    /** Called on a thread that may wait. */
    interface Listener {
        /** @param port on which this node is to serve it; 0 for none */
        void opened(String name, Store store, int port);

        /** Its store is closed when this returns. */
        void closing(String name);
    }
}
