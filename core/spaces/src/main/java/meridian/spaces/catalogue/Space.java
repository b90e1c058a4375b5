package meridian.spaces.catalogue;

import java.util.List;
import java.util.Optional;
import meridian.base.ByteReader;
import meridian.base.ByteWriter;
import meridian.base.Bytes;
import meridian.base.KeyRange;
import meridian.cluster.Residency;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.paxos.Configuration;
import meridian.paxos.PaxosCodec;
import meridian.raft.Member;
import meridian.spaces.Restriction;
import meridian.spaces.Spaces;

/**
 * A keyspace's catalogue entry.
 *
 * @param number never reused; also that of its group, if it is {@link #isEverywhere everywhere}
 * @param port 0 for none
 * @param quotaBytes 0 for the default space's quota
 * @param accessRevision of users and roles at its creation. A replica behind this revision would admit any client
 * @param paxos its acceptors; empty for a Raft group
 */
public record Space(
        int number,
        String name,
        String home,
        Survival survival,
        int port,
        long quotaBytes,
        long accessRevision,
        List<Member> founders,
        Optional<Configuration> paxos,
        Replication replication) {
    public static final String KIND_PREFIX = "space:";

    /** The resource kind under which roles grant its keys. */
    String permissionKind() {
        return KIND_PREFIX + name;
    }

    /** Every node opens a Paxos space, but only its acceptors store keys. */
    public boolean isEverywhere() {
        return replication.copies() == 0 && (restrictions().isEmpty() || paxos.isPresent());
    }

    public List<Restriction> restrictions() {
        return replication.restrictions();
    }

    /** Returns the residency that applies to all of these keys. */
    public Residency residency(KeyRange keys) {
        return restrictions().stream()
                .filter(each -> each.covers(keys))
                .findFirst()
                .map(Restriction::residency)
                .orElse(Residency.ANYWHERE);
    }

    /** Returns whether a shard must begin at this key. */
    public boolean isBound(Bytes key) {
        return restrictions().stream().flatMap(Restriction::bounds).anyMatch(key::equals);
    }

    public boolean isInternal() {
        return name.startsWith(Spaces.INTERNAL);
    }

    public VoterPlacement placement(String region) {
        return new VoterPlacement(region, survival, replication.copies(), residency(KeyRange.ALL));
    }

    public VoterPlacement placement(Group group) {
        return placement(group.home()).within(residency(group.range()));
    }

    public Space with(Survival goal) {
        return new Space(number, name, home, goal, port, quotaBytes, accessRevision, founders, paxos, replication);
    }

    public Space withHome(String region) {
        return new Space(
                number, name, region, survival, port, quotaBytes, accessRevision, founders, paxos, replication);
    }

    public boolean hasReadLeases() {
        return replication.readLeases();
    }

    public Space withReadLeases(boolean enabled) {
        return with(replication.withReadLeases(enabled));
    }

    public Space with(Replication next) {
        return new Space(number, name, home, survival, port, quotaBytes, accessRevision, founders, paxos, next);
    }

    public Space with(Configuration acceptors) {
        return new Space(
                number,
                name,
                home,
                survival,
                port,
                quotaBytes,
                accessRevision,
                founders,
                Optional.of(acceptors),
                replication);
    }

    void write(ByteWriter out) {
        out.varint(number)
                .text(name)
                .text(home)
                .text(survival.word())
                .varint(port)
                .varint(quotaBytes)
                .varint(accessRevision)
                .list(founders, each -> each.write(out));
        out.list(paxos.stream().toList(), each -> PaxosCodec.write(out, each));
        out.varint(replication.copies())
                .bool(replication.sharded())
                .bool(replication.full())
                .bool(replication.readLeases())
                .list(restrictions(), each -> each.write(out));
    }

    static Space read(ByteReader in) {
        return new Space(
                in.number(),
                in.text(),
                in.text(),
                Survival.parse(in.text()),
                in.number(),
                in.varint(),
                in.varint(),
                in.list(() -> Member.read(in)),
                in.list(() -> PaxosCodec.configuration(in)).stream().findFirst(),
                new Replication(
                        in.number(),
                        in.bool(),
                        in.bool(),
                        in.bool(),
                        in.hasMore() ? in.list(() -> Restriction.read(in)) : List.of()));
    }
}
