package meridian.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import meridian.base.Disk;
import meridian.base.Machine;
import meridian.raft.log.LogCheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("node")
class LogCheckTest {
    @TempDir
    Path folder;

    @Test
    void the_writes_of_a_killed_node_are_synced_before_they_count() {
        Disk disk = Machine.disk();
        Member self;
        try (Cluster cluster = Cluster.started(folder, 1)) {
            self = cluster.leader().member;
            cluster.write(cluster.leader(), "line");
        }
        Path group = RaftConfig.of(folder.resolve("n1").resolve("raft"), "test", self, List.of())
                .groupFolder();
        disk.delete(group.resolve("seal"));
        List<Path> forced = new ArrayList<>();
        new LogCheck(noting(disk, forced), group).beforeStart();
        assertThat(forced).singleElement().matches(file -> file.endsWith("log_inprogress_0"));
    }

    @Test
    void a_log_is_sealed_only_when_all_of_it_is_on_the_disk() {
        Disk disk = Machine.disk();
        Path group = folder.resolve("group");
        Path file = group.resolve("current").resolve("log_inprogress_0");
        disk.replace(file, new byte[] {1, 2, 3});
        List<Path> forced = new ArrayList<>();
        new LogCheck(noting(disk, forced), group).afterStop();
        assertThat(forced).first().isEqualTo(file);
    }

    /** The real disk, and a list of the files that were forced after they had been opened again. */
    private static Disk noting(Disk disk, List<Path> forced) {
        return around(Disk.class, (_, method, arguments) -> {
            Object response = method.invoke(disk, arguments);
            if (response instanceof Disk.Appender appender) {
                return around(Disk.Appender.class, (_, called, given) -> {
                    if (called.getName().equals("force")) {
                        forced.add((Path) arguments[0]);
                    }
                    return called.invoke(appender, given);
                });
            }
            return response;
        });
    }

    private static <T> T around(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
