package meridian.node.application;

import static meridian.server.Refusal.Code.NOT_FOUND;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import meridian.api.Releases;
import meridian.api.Request;
import meridian.api.ResourceHandler;
import meridian.api.ResourceKind;
import meridian.base.Formats;
import meridian.component.NodeContext;
import meridian.node.application.ApplicationApi.Application;
import meridian.node.application.ApplicationApi.Verb;
import meridian.server.Refusal;

/** Plans the deletion of an application. The services stop first, and the name is removed last, so an interrupted one can be continued. */
record Deletion(NodeContext node, Request request, Application application) {
    private record Part(ResourceHandler<?, ?> handler, String name) {
        String label() {
            return handler.kind().label(name);
        }

        boolean exists() {
            return handler.resource().find(name).isPresent();
        }
    }

    private List<Part> parts() {
        List<Part> parts = new ArrayList<>();
        for (ResourceKind<?, ?> kind :
                ApplicationFile.kindsOf(node.report().components()).reversed()) {
            for (String name : ApplyPlan.namesOf(kind, application.resources()).toList()) {
                ResourceHandler<?, ?> handler = node.api()
                        .find(kind)
                        .orElseThrow(() -> new Refusal(
                                NOT_FOUND,
                                node.locality().id() + " does not run the component for " + kind.label(name) + "."));
                parts.add(new Part(handler, name));
            }
        }
        return parts;
    }

    /** @param keepsData whether the resources with data stay, without an application */
    List<Step> erasing(boolean keepsData) {
        List<Step> steps = new ArrayList<>();
        for (Part part : parts()) {
            steps.add(
                    part.handler.kind().holdsData() && keepsData
                            ? Step.note("Kept " + part.label() + ".")
                            : erasing(part));
        }
        Optional<Releases<?>> releases = node.api().releases();
        if (releases.isPresent() && releases.get().hasVolumes(application.name())) {
            String volumes = "the volumes of \"" + application.name() + "\"";
            steps.add(
                    keepsData
                            ? Step.note("Kept " + volumes + ".")
                            : Step.of(Verb.DELETE, volumes, _ -> releases.get().deleteVolumes(application.name())));
        }
        steps.add(deletingAccounts());
        return steps;
    }

    private Step erasing(Part part) {
        return Step.of(Verb.DELETE, part.label(), _ -> {
            if (part.handler.resource() instanceof Releases<?> releases) {
                releases.delete(request, part.name);
            } else if (part.exists()) {
                part.handler.delete(request, part.name);
            }
            part.handler.resource().purge(part.name);
        });
    }

    /** Deletes only what its file can create again. */
    List<Step> keepingUntil(long unixMillis) {
        List<Step> steps = new ArrayList<>();
        for (Part part : parts()) {
            if (part.handler.resource() instanceof Releases<?> releases) {
                steps.add(Step.of(Verb.DELETE, part.label(), _ -> releases.stop(part.name)));
            } else {
                steps.add(part.handler.kind().holdsData() ? suspending(part, true) : erasing(part));
            }
        }
        steps.add(deletingAccounts());
        steps.add(Step.note("Its data and secrets are kept until " + Formats.minute(unixMillis)
                + ". To bring it back: meridian app undelete " + application.name()));
        return steps;
    }

    List<Step> resuming() {
        return parts().stream()
                .filter(part -> part.handler.kind().holdsData())
                .map(part -> suspending(part, false))
                .toList();
    }

    private Step suspending(Part part, boolean suspended) {
        return new Step("", error -> "Failed to change " + part.label() + ": " + error, _ -> {
            if (part.exists()) {
                part.handler.resource().setSuspended(request, part.name, suspended);
            }
            return "";
        });
    }

    private Step deletingAccounts() {
        AccountResource accounts =
                new AccountResource(node, new AccountKind(node.report().components(), List.of()));
        return Step.of(
                Verb.DELETE,
                "the users and roles of \"" + application.name() + "\"",
                _ -> accounts.delete(request, application.name()));
    }
}
