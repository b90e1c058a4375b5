package meridian.autoscale.command;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.autoscale.ScaleApi;
import meridian.autoscale.spec.ProcessSpec;
import meridian.autoscale.spec.Target;
import meridian.cluster.Site;
import meridian.cluster.Survival;
import meridian.cluster.VoterPlacement;
import meridian.component.application.ApplyContext;
import meridian.component.application.Declaration;
import meridian.component.application.EmbeddedFile;
import meridian.component.application.FileSection;
import meridian.component.application.Quota;
import meridian.component.application.ResourceType;
import meridian.server.config.InvalidConfigException;

/** The autoscaling targets of an application file. */
public final class TargetResource implements ResourceType<EmbeddedFile> {
    static final String REGIONS = "regions";

    @Override
    public FileSection section() {
        return new FileSection("scale", "target", FileSection.Content.STATELESS);
    }

    @Override
    public ObjectNode schema() {
        return Declaration.withoutName(Target.schema());
    }

    @Override
    public EmbeddedFile parse(Declaration declaration) {
        EmbeddedFile file = EmbeddedFile.of(declaration);
        Target target = Target.parse(file.text(declaration.name()));
        return file.withDefault(REGIONS, regions(target, declaration.inherited(), declaration.sites()));
    }

    /** The home comes first, because the first region also serves those without instances. */
    static List<String> regions(Target target, VoterPlacement placement, List<Site> sites) {
        Stream<String> others = target.workload() instanceof ProcessSpec && placement.survival() == Survival.REGION
                ? sites.stream().map(Site::region).sorted()
                : Stream.empty();
        return Stream.concat(Stream.of(placement.home()), others).distinct().toList();
    }

    @Override
    public Optional<Quota> quota(ApplyContext context) {
        return Optional.of(ScaleApi.QUOTA.send(context.cluster(), true));
    }

    @Override
    public Set<String> names(ApplyContext context) {
        return Stream.of(ScaleApi.LIST.send(context.cluster(), true))
                .map(ScaleApi.Status::name)
                .collect(Collectors.toSet());
    }

    @Override
    public EmbeddedFile get(ApplyContext context, String name) {
        return EmbeddedFile.parse(ScaleApi.FILE.send(context.cluster(), name));
    }

    @Override
    public void check(ApplyContext context, String name, Optional<EmbeddedFile> current, EmbeddedFile wanted) {
        InvalidConfigException.throwIfAny(List.of(
                ScaleApi.CHECK.send(context.cluster(), new ScaleApi.Declared(wanted.text(name), context.account()))));
    }

    @Override
    public void apply(ApplyContext context, String name, Optional<EmbeddedFile> current, EmbeddedFile wanted) {
        ScaleApi.APPLY.send(context.cluster(), wanted.text(name));
    }

    @Override
    public void delete(ApplyContext context, String name) {
        ScaleApi.DELETE.send(context.cluster(), name);
    }

    @Override
    public void configureDev(ObjectNode section) {
        section.withObjectProperty("process").put("enabled", true);
    }
}
