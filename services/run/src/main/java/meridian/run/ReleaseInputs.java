package meridian.run;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import meridian.cluster.ResourceType;

/** Gives the processes of applications their builds and secrets. Methods may block. */
public interface ReleaseInputs {
    /** Returns the folder of a build on this node, which is fetched if necessary. Without a build, it is the configured folder. */
    Path folder(Origin origin) throws InterruptedException;

    /** Returns the folder that has those of all builds. */
    Path buildsFolder();

    /** Returns how long an instance keeps a volume while its node cannot confirm that it still has that. */
    Duration volumeLease();

    /** Returns the values of its secrets, by name. */
    Map<String, String> secrets(Origin origin);

    /** Returns whether an application's file declares a resource of this type. */
    boolean declares(String application, ResourceType type);

    /** Returns whether the token with this id is about to be revoked, so that a new process needs another. */
    boolean isRetired(String application, String token);
}
