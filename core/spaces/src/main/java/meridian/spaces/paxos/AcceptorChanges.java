package meridian.spaces.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import meridian.base.KeyRange;
import meridian.base.NodeId;
import meridian.base.Outcome;
import meridian.cluster.Placement;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.paxos.AcceptorId;
import meridian.paxos.Configuration;
import meridian.spaces.catalogue.Catalogue;
import meridian.spaces.catalogue.Space;
import meridian.spaces.health.Census;
import meridian.spaces.health.SpaceHealth;
import meridian.spaces.placement.CatalogueChanges;
import meridian.store.Reply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces an acceptor that has lost its folder, is draining or lost, or has left the cluster: joint epoch, migration, next
 * epoch. Runs on the leader of the system group; a new leader restarts the migration.
 */
final class AcceptorChanges {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptorChanges.class);
    private static final CompletableFuture<Boolean> NOTHING = CompletableFuture.completedFuture(true);

    private final int number;
    private final CatalogueChanges changes;
    private final Census census;
    private final Migration migration;
    private long epoch;
    private KeyRange left = KeyRange.ALL;

    interface Migration {
        /** Completes with the remaining range. */
        CompletableFuture<Outcome<Optional<KeyRange>>> run(Configuration joint, KeyRange range);
    }

    AcceptorChanges(int number, CatalogueChanges changes, Census census, Migration migration) {
        this.number = number;
        this.changes = changes;
        this.census = census;
        this.migration = migration;
    }

    CompletableFuture<Boolean> step(Catalogue catalogue) {
        return census.take(number, changes.first().members())
                .thenCompose(received -> catalogue
                        .space(number)
                        .map(space -> step(space, new SpaceHealth(catalogue, received)))
                        .orElse(NOTHING));
    }

    private CompletableFuture<Boolean> step(Space space, SpaceHealth survey) {
        Configuration now = space.paxos().orElseThrow();
        if (now.isJoint()) {
            Predicate<AcceptorId> responses = each -> survey.responses(number, each);
            return now.spare(responses) < 0 && now.aborted().spare(responses) >= 0
                    ? advance(now.aborted())
                    : migrate(now);
        }
        List<AcceptorId> next = new ArrayList<>(now.acceptors());
        for (int i = 0; i < next.size(); i++) {
            Optional<AcceptorId> successor = successor(next.get(i), space, survey);
            if (successor.isPresent()) {
                next.set(i, successor.get());
                return advance(now.joint(next));
            }
        }
        List<AcceptorId> grown = space.survival() == Survival.NONE ? next : grown(space, survey);
        return next.size() < grown.size() && grown.size() == VoterPlacement.DOMAINS
                ? advance(now.joint(grown))
                : NOTHING;
    }

    /** Adds acceptors to a space from the time when the cluster had fewer than three nodes. */
    private List<AcceptorId> grown(Space space, SpaceHealth survey) {
        Configuration now = space.paxos().orElseThrow();
        List<NodeId> having = now.acceptors().stream().map(AcceptorId::node).toList();
        List<Site> sites = space.residency(KeyRange.ALL).allowed(changes.first().stayingSites(survey.catalogue()));
        List<Site> existing =
                sites.stream().filter(site -> having.contains(site.node())).toList();
        Stream<AcceptorId> added = Placement.spread(existing, sites, sites.size()).stream()
                .skip(existing.size())
                .flatMap(site -> survey
                        .progress(number, site.node())
                        .map(progress -> new AcceptorId(site.node(), progress.incarnation(), now.epoch() + 1))
                        .stream());
        return Stream.concat(now.acceptors().stream(), added)
                .limit(VoterPlacement.DOMAINS)
                .toList();
    }

    /** Empty if the acceptor responds, or has not been down for long. */
    private Optional<AcceptorId> successor(AcceptorId acceptor, Space space, SpaceHealth survey) {
        Configuration now = space.paxos().orElseThrow();
        // Without a majority there is nothing to copy from.
        boolean lost = changes.first().lost().get().contains(acceptor.node())
                && now.spare(each -> survey.responses(number, each)) >= 0;
        List<Site> sites = changes.first().stayingSites(survey.catalogue()).stream()
                .filter(site -> !(lost && site.node().equals(acceptor.node())))
                .toList();
        List<Site> staying = sites.stream()
                .filter(site ->
                        now.acceptors().stream().anyMatch(each -> each.node().equals(site.node())))
                .toList();
        VoterPlacement placement = space.placement(space.home());
        Stream<NodeId> candidates = !lost
                        && placement.residency().allows(survey.catalogue().region(acceptor.node()))
                        && changes.first().nodes().contains(acceptor.node())
                        && !changes.first().draining().get().contains(acceptor.node())
                ? Stream.of(acceptor.node()).filter(_ -> !survey.responses(number, acceptor))
                : sites.stream().filter(site -> placement.fits(site, staying)).map(Site::node);
        return candidates
                .flatMap(node -> survey
                        .progress(number, node)
                        .map(progress -> new AcceptorId(node, progress.incarnation(), now.epoch() + 1))
                        .stream())
                .findFirst();
    }

    private CompletableFuture<Boolean> migrate(Configuration joint) {
        if (joint.epoch() != epoch) {
            epoch = joint.epoch();
            left = KeyRange.ALL;
        }
        return migration.run(joint, left).thenCompose(outcome -> {
            if (!(outcome instanceof Outcome.Applied<Optional<KeyRange>>(Optional<KeyRange> rest))) {
                return NOTHING;
            }
            left = rest.orElse(left);
            return rest.isEmpty() ? advance(joint.completed()) : NOTHING;
        });
    }

    private CompletableFuture<Boolean> advance(Configuration next) {
        LOG.info("changing the acceptors of space {} to {}", number, next);
        return changes.advance(number, next).thenApply(Reply.Done.class::isInstance);
    }
}
