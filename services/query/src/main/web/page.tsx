import type { PageOf } from "@console/pages";
import { Problems } from "@console/pieces/summary";
import { place } from "@console/place";
import { Dashboards } from "./dashboards";
import { Models } from "./models";
import { Queries } from "./queries";

function Analysis() {
  const tab = place.value.query.get("show");
  return (
    <>
      <Problems />
      {tab === "dashboards" ? <Dashboards /> : tab === "models" ? <Models /> : <Queries />}
    </>
  );
}

export const page: PageOf = {
  name: "query",
  title: "Analysis",
  group: "Data",
  view: Analysis,
  tabs: [
    ["", "Query"],
    ["dashboards", "Dashboards"],
    ["models", "Models"],
  ],
};
