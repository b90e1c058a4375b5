import type { AnalysisTrial as Trial, AnalysisModelCard as Card, QueryModel as Model } from "@console/api";
import { pathOf } from "@console/node";
import { useRequest } from "@console/request";
import { Meter } from "@console/pieces/chart";
import { Empty, ErrorNotice, Facts, Section } from "@console/pieces/pieces";
import { type Column, Listing, Table } from "@console/pieces/table";
import { link, place } from "@console/place";
import { count, exactly } from "@console/text";

const idOf = (model: Model) => `${model.name}@${model.version}`;

/** The bar is that of the first metric, which selects the best trial. */
function metrics(trial: Trial | undefined) {
  const all = Object.entries(trial?.metrics ?? {});
  return <Meter share={all[0]?.[1] ?? 0} text={all.map(([name, value]) => `${name} ${value.toFixed(3)}`).join(", ")} />;
}

const MODELS: Column<Model>[] = [
  { title: "Model", class: "name", cell: (model) => <a href={link("query", { show: "models", name: model.name, version: model.version })}>{idOf(model)}</a> },
  { title: "Type", cell: ({ card }) => card.type.toLowerCase() },
  { title: "Rows", class: "n mid", cell: ({ card }) => card.rows > 0 && count(card.rows) },
  { title: "Algorithm", class: "mid", cell: ({ card }) => card.trials[0]?.algorithm },
  { title: "Metrics", cell: ({ card }) => metrics(card.trials[0]) },
];

const TRIALS: Column<Trial>[] = [
  { title: "Algorithm", cell: (trial) => trial.algorithm },
  { title: "Metrics", cell: metrics },
];

function Confusion({ classes, confusion }: Card) {
  return (
    <Section class="w6" title="Confusion matrix" about="of the held-out rows">
      <div class="scroll" tabIndex={0} role="group" aria-label="Confusion matrix">
        <table class="mx">
          <thead>
            <tr>
              {["actual ↓ predicted →", ...classes].map((name) => (
                <th key={name} scope="col">
                  {name}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {confusion.map((counts, row) => (
              <tr key={row}>
                <th scope="row">{classes[row]}</th>
                {counts.map((value, column) => (
                  <td key={column} class={`d${Math.ceil((4 * value) / Math.max(1, ...counts))}`}>
                    {count(value)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </Section>
  );
}

function Evaluation({ card }: { card: Card }) {
  const inputs = card.inputs.toSorted((one, other) => other.importance - one.importance);
  const most = Math.max(1e-9, inputs[0]?.importance ?? 0);
  return (
    <div class="grid">
      <Section class="w6" title="Feature importance" about="by shuffling each column">
        <Table
          name="Features"
          columns={[
            { title: "Feature", cell: (input) => input.name },
            { title: "Importance", cell: ({ importance }) => <Meter share={importance / most} text={importance.toFixed(3)} /> },
          ]}
          rows={inputs}
          id={(input) => input.name}
        />
      </Section>
      {card.confusion.length > 0 && <Confusion {...card} />}
      <Section title="Parameter search" about={`means of ${card.folds} folds`}>
        <Table name="Trials" columns={TRIALS} rows={card.trials} id={(trial) => trial.algorithm} />
      </Section>
    </div>
  );
}

function Versions({ name }: { name: string }) {
  const versions = useRequest<Model[]>(pathOf("models", name));
  const model = versions.value?.find(({ version }) => String(version) === place.value.query.get("version")) ?? versions.value?.at(-1);
  if (!model) return <ErrorNotice requested={versions} />;
  return (
    <>
      <Section title={`Versions of ${name}`}>
        <Table name="Versions" columns={MODELS} rows={versions.value} id={idOf} chosen={idOf(model)} />
        <Facts
          facts={[
            ["Created", exactly(model.millis) + (model.owner && ` by ${model.owner}`)],
            ["Source", <code>{model.source}</code>],
            ["Target", model.card.target],
            ["Usage", <code>{`score('${idOf(model)}', ${model.card.inputs.map((input) => input.name).join(", ")})`}</code>],
          ]}
        />
      </Section>
      {model.card.trials.length > 0 && <Evaluation card={model.card} />}
    </>
  );
}

function AllModels() {
  const empty = <Empty title="No models yet" command={'meridian model train fraud --query "from payments" --target label'} />;
  return (
    <Section title="Models">
      <Listing name="Models" requested={useRequest<Model[]>("v1/models")} columns={MODELS} rows={(models) => models} id={idOf} empty={empty} />
    </Section>
  );
}

export function Models() {
  const name = place.value.query.get("name");
  return name ? <Versions key={name} name={name} /> : <AllModels />;
}
