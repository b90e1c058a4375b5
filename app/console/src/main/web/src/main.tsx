import { render } from "preact";
import { useEffect } from "preact/hooks";
import type { Session } from "./types";
import { Finder } from "./find";
import { Frame } from "./frame";
import { followCluster } from "./live";
import { completeSingleSignOn, Login } from "./login";
import { get, session } from "./node";
import { pages, pagesSeen } from "./pages";
import { link, place } from "./place";

/** An address without a fragment names no page, so the console chooses one. */
async function openFirstPage(): Promise<void> {
  for (const page of pagesSeen()) {
    if (!location.hash && (await page.isFirst?.().catch(() => false)) && !location.hash) location.replace(link(page.name));
  }
}

function Inside() {
  useEffect(followCluster, []);
  useEffect(() => void openFirstPage(), []);
  const page = pages.find((each) => each.name === place.value.page) ?? pages[0];
  if (!page) return null;
  const View = page.view;
  return (
    <>
      <Frame page={page}>
        <View key={page.name} />
      </Frame>
      <Finder />
    </>
  );
}

function Console() {
  useEffect(() => {
    get<Session>("session").then(
      (who) => (session.value = who),
      // An unreachable node may return; only a rejection requires a login.
      () => (session.value ??= { user: "", accessControl: false, root: false, may: [] }),
    );
  }, []);
  if (session.value === undefined) return null;
  return session.value === "unauthenticated" ? <Login /> : <Inside />;
}

void completeSingleSignOn().then(() => render(<Console />, document.body));
