package meridian.zookeeper.process;

import java.util.concurrent.CompletableFuture;
import meridian.component.RemoteAccess;
import meridian.server.ChildJvm;
import meridian.server.PipeRpc;
import meridian.zookeeper.ServerApi;

/** The main class of ZooKeeper's process. */
public final class ServerMain {
    private ServerMain() {}

    public static void main(String... arguments) {
        PipeRpc node = ChildJvm.connectToNode();
        CompletableFuture<EmbeddedServer> server = new CompletableFuture<>();
        RemoteAccess access = new RemoteAccess(
                node, () -> server.thenAccept(started -> started.clients().closeRevoked()));
        node.perform(
                ServerApi.START,
                launch -> server.complete(EmbeddedServer.start(launch, access).serve(node)));
        node.serve(System.in);
        Runtime.getRuntime().halt(0);
    }
}
