package meridian.server.sandbox;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import meridian.base.Machine;

/**
 * What one child process may access and use. A new sandbox lets it read the system's programs and libraries, and nothing else. Get one from
 * {@link Sandboxes#create}, add to it, and {@link #start} it once.
 */
public final class Sandbox {
    /** Threads count too. */
    private static final int TASKS = 2000;

    private final Sandboxes node;

    /** See {@link ProcessTable}. */
    final long mark;

    final Path folder;
    final Map<Path, Long> paths = new LinkedHashMap<>();

    /** The originals, by the path of their copies. */
    final Map<Path, Path> copies = new HashMap<>();

    final Set<Integer> bindPorts = new TreeSet<>(Set.of(0));
    final Set<Integer> connectPorts = new TreeSet<>();
    final Set<String> variables = new HashSet<>(Set.of("PATH", "LANG", "LC_ALL", "LC_CTYPE", "TZ"));
    boolean connectsAnywhere;
    boolean leadsSession;
    boolean cachesFiles;
    long memoryBytes = Long.MAX_VALUE;
    int tasks = TASKS;
    double cpus;
    Optional<SharedLimit> sharedMemory = Optional.empty();
    final List<DiskLimit> diskLimits = new ArrayList<>();
    private final List<Runnable> endActions = new ArrayList<>();
    private Optional<Path> home = Optional.empty();

    Sandbox(Sandboxes node, Path folder, long mark) {
        this.mark = mark;
        this.node = node;
        this.folder = folder;
    }

    /** Allows reading and executing a file, or all below a folder except the node's data and keys. */
    public Sandbox read(Path path) {
        return allow(path, Landlock.READ);
    }

    /** Allows changes below a folder that the node uses too. The child cannot create links and pipes there, which would mislead the node. */
    public Sandbox write(Path path) {
        return allow(path, Landlock.WRITE);
    }

    /** Allows all changes below a folder that the node does not use. */
    public Sandbox writeAnything(Path path) {
        return allow(path, Landlock.WRITE_ANYTHING);
    }

    private Sandbox allow(Path path, long rights) {
        paths.merge(path.toAbsolutePath(), rights, (one, other) -> one | other);
        return this;
    }

    /** Allows reading a program's folder, or for one in a folder {@code bin} its whole installation. A name without a slash is searched in the PATH. */
    public Sandbox program(String name, Path directory) {
        Stream<Path> candidates = name.contains("/")
                ? Stream.of(directory.resolve(name))
                : searchPath().map(each -> each.resolve(name));
        candidates.filter(Files::isRegularFile).findFirst().stream()
                .flatMap(found -> Stream.of(found.toAbsolutePath(), node.disk.withoutLinks(found)))
                .forEach(file -> read(file).installation(Objects.requireNonNull(file.getParent())));
        return this;
    }

    /** Allows the programs in the node's PATH, such as the interpreter of a script. */
    public Sandbox programsInPath() {
        searchPath().forEach(this::installation);
        return this;
    }

    private static Stream<Path> searchPath() {
        return Stream.of(Machine.variable("PATH").orElse("").split(":"))
                .map(Path::of)
                .filter(Path::isAbsolute);
    }

    /** Nobody has declared these folders, so they must not be ones that have more than programs. */
    private void installation(Path programs) {
        Set<Path> tooWide = Set.copyOf(List.of(
                Path.of("/"), Path.of(System.getProperty("user.home")), Path.of(System.getProperty("java.io.tmpdir"))));
        Stream.of(
                        programs,
                        programs.endsWith("bin") || programs.endsWith("shims")
                                ? Objects.requireNonNull(programs.getParent())
                                : programs)
                .filter(each -> Files.exists(each) && !tooWide.contains(each) && !node.rules.isHidden(each))
                .forEach(this::read);
    }

    /** Returns an empty folder for the child, which is deleted when it has ended. */
    public Path temporaryFolder() {
        return ownFolder("tmp", Landlock.WRITE);
    }

    /**
     * Returns a temporary folder for a program that we do not know. It is in that of the machine, since another user cannot enter the node's.
     *
     * @param user empty for the node's own
     */
    public Path homeOf(Optional<String> user) {
        try {
            Path created = Files.createTempDirectory(node.homePrefix);
            home = Optional.of(created);
            if (user.isPresent()) {
                Files.setOwner(
                        created,
                        created.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName(user.get()));
            }
            writeAnything(created);
            return created;
        } catch (IOException e) {
            throw new UncheckedIOException("failed to create a temporary folder: " + e, e);
        }
    }

    private Path ownFolder(String name, long rights) {
        Path own = folder.resolve(name);
        node.disk.createFolders(own);
        node.disk.hide(folder);
        allow(own, rights);
        return own;
    }

    /**
     * Returns the path of a copy that the child can read, and that follows changes of the file. A rule for the original would end when the
     * file is replaced, and one for its folder would include the other keys there.
     */
    public Path copyOf(Path file) {
        Path copy = readOnlyFile(copies.size() + "-" + file.getFileName());
        copies.put(copy, file);
        node.refresh(copy, file);
        return copy;
    }

    /** Returns the path for a file that the node writes, and the child can only read. */
    public Path readOnlyFile(String name) {
        return ownFolder("secrets", Landlock.READ).resolve(name);
    }

    /** Runs an action when the child has ended, or will not be started. */
    public void onEnd(Runnable action) {
        endActions.add(action);
    }

    /** Allows listening on these TCP ports. Ports that the kernel chooses are always allowed. */
    public Sandbox bind(int first, int count) {
        IntStream.range(first, first + count).forEach(bindPorts::add);
        return this;
    }

    public Sandbox connect(Collection<Integer> ports) {
        connectPorts.addAll(ports);
        return this;
    }

    /** Allows all TCP connections, for a child that learns its peers' ports later. */
    public Sandbox connectAnywhere() {
        connectsAnywhere = true;
        return this;
    }

    /** Passes on these variables of the node's environment. */
    public Sandbox inherit(String... names) {
        variables.addAll(List.of(names));
        return this;
    }

    /** Gives it a session of its own, and so no terminal. Otherwise it gets only a process group. */
    public Sandbox inOwnSession() {
        leadsSession = true;
        return this;
    }

    /** Limits the resident memory of all its processes, without mapped files. */
    public Sandbox memory(long bytes) {
        memoryBytes = bytes;
        return this;
    }

    /** Counts its memory against a limit that it shares with other children, besides its own. */
    public Sandbox memory(SharedLimit limit) {
        sharedMemory = Optional.of(limit);
        return memory(Math.min(memoryBytes, limit.max()));
    }

    /** Limits some of its files, such as the temporary ones. */
    public Sandbox disk(DiskLimit limit) {
        diskLimits.add(limit);
        return this;
    }

    /** Lets it use the page cache beyond its memory. */
    public Sandbox cachingFiles() {
        cachesFiles = true;
        return this;
    }

    /** Limits the number of its processes and threads together. */
    public Sandbox tasks(int max) {
        tasks = max;
        return this;
    }

    /** Limits its processor time to that of this many cores, where there are cgroups. */
    public Sandbox cpus(double max) {
        cpus = max;
        return this;
    }

    /**
     * Starts the command. Variables that the builder has inherited from the node are removed.
     *
     * @throws Refusal if the node requires a sandbox, and the kernel has none
     */
    public Child start(ProcessBuilder builder) throws IOException {
        return node.start(this, builder);
    }

    /** Starts a process elsewhere, and confines it there. */
    @FunctionalInterface
    public interface Delegate {
        DelegatedProcess start(Confinement confinement) throws IOException, InterruptedException;
    }

    /**
     * Lets another program start the child and confine its files. Its network is that program's task too. The node still
     * measures the child.
     *
     * @param canJoinCgroups whether the process can join those of the node
     */
    public Child delegate(Delegate delegate, boolean canJoinCgroups) throws IOException, InterruptedException {
        return node.delegate(this, delegate, canJoinCgroups);
    }

    /** Deletes its folders. Call it only for a sandbox that will not be started. */
    public void discard() {
        endActions.forEach(Runnable::run);
        endActions.clear();
        Sandboxes.delete(folder);
        home.ifPresent(Sandboxes::delete);
    }
}
