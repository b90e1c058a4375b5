import { useRef, useState } from "preact/hooks";
import type { Page } from "@console/types";
import { useRequest, usePages } from "@console/request";
import { now } from "@console/live";
import { type RequestError, send } from "@console/node";
import type { PageOf } from "@console/pages";
import { Command, Empty, Facts, Notice, Section, ErrorNotice } from "@console/pieces/pieces";
import { type Column, Pager, Table } from "@console/pieces/table";
import { link, place, written } from "@console/place";
import { bytes, when } from "@console/text";
import { Text } from "@console/pages/keys/content";

/** A bucket, a folder or an object. Only an object's path ends without a slash. */
interface Row {
  path: string;
  bytes?: number;
  modified?: number;
  survives?: string;
}

const REFRESH = 5000;

function steps(path: string): string[] {
  return path.match(/[^/]*\/|[^/]+/g) ?? [];
}

const COMMON: Column<Row>[] = [
  { title: "Name", class: "name", cell: ({ path }) => <a href={link("files", { path })}>{steps(path).at(-1)}</a> },
  { title: "Size", class: "n", cell: (row) => row.bytes !== undefined && bytes(row.bytes) },
];
const BUCKETS: Column<Row>[] = [...COMMON, { title: "Survives", cell: (row) => row.survives }];
const OBJECTS: Column<Row>[] = [
  ...COMMON,
  { title: "Modified", class: "mid", cell: (row) => row.modified !== undefined && when(row.modified, now.value) },
];

/** The largest upload that fits into an admin request as Base64. */
const PIECE = 45_000;

async function upload(file: File, folder: string, tell: (percent: number) => void) {
  const address = `files/upload${written({ path: folder + file.name })}`;
  const id = String(Math.random());
  for (let at = 0; at === 0 || at < file.size; at += PIECE) {
    tell(Math.floor((100 * at) / (file.size || 1)));
    const data = btoa(String.fromCharCode(...new Uint8Array(await file.slice(at, at + PIECE).arrayBuffer())));
    await send("POST", address, { id, at, size: file.size, data });
  }
}

function Upload({ path, failed }: { path: string; failed: (error?: RequestError) => void }) {
  const chooser = useRef<HTMLInputElement>(null);
  const [percent, setPercent] = useState<number>();
  const chosen = async (input: HTMLInputElement) => {
    const file = input.files?.[0];
    if (file) {
      const show = () => location.assign(link("files", { path: path + file.name }));
      failed();
      await upload(file, path, setPercent).then(show, failed);
      input.value = "";
      setPercent(undefined);
    }
  };
  return (
    <>
      <input type="file" hidden ref={chooser} onChange={(event) => chosen(event.currentTarget)} />
      <button type="button" class="btn" disabled={percent !== undefined} onClick={() => chooser.current?.click()}>
        {percent === undefined ? "Upload…" : `Uploading: ${percent} %`}
      </button>
    </>
  );
}

function Folder({ path }: { path: string }) {
  const pages = usePages<Page & { rows: Row[] }>("files/list", { path }, REFRESH);
  const [error, setError] = useState<RequestError>();
  const rows = pages.value?.rows;
  if (!path && rows?.length === 0) {
    return (
      <Empty title="No buckets yet" command="meridian files mb s3://photos">
        Create one with any S3 client, or:
      </Empty>
    );
  }
  return (
    <Section title={path ? "Objects" : "Buckets"} end={path && <Upload path={path} failed={setError} />}>
      {error && <Notice state="bad">{error.message}</Notice>}
      <ErrorNotice requested={pages} />
      <Table name="Files" columns={path ? OBJECTS : BUCKETS} rows={rows} id={(row) => row.path} />
      <Pager pages={pages} here={rows?.length ?? 0} />
    </Section>
  );
}

function Preview({ path }: { path: string }) {
  const requested = useRequest<{ etag: string; text: string }>("files/preview", { path });
  const [shared, setShared] = useState<{ url?: string; error?: RequestError }>({});
  const share = () =>
    send<{ url: string }>("POST", `files/share${written({ path })}`).then(setShared, (error) => setShared({ error }));
  const button = (
    <button type="button" class="btn" onClick={share}>
      Share for an hour
    </button>
  );
  return (
    <Section title={steps(path).at(-1) ?? ""} end={button}>
      <ErrorNotice requested={requested} />
      {shared.error && <Notice state="bad">{shared.error.message}</Notice>}
      {shared.url && <Command text={`curl '${shared.url}'`} />}
      <Facts facts={[["ETag", requested.value?.etag]]} />
      {requested.value?.text && <Text value={requested.value.text} />}
    </Section>
  );
}

function Files() {
  const path = place.value.query.get("path") ?? "";
  const all = steps(path);
  return (
    <>
      {path && (
        <nav class="bar" aria-label="Folders">
          <a href={link("files")}>All buckets</a>
          {all.map((step, i) => (
            <a key={i} href={link("files", { path: all.slice(0, i + 1).join("") })}>
              {step}
            </a>
          ))}
        </nav>
      )}
      {path === "" || path.endsWith("/") ? <Folder key={path} path={path} /> : <Preview key={path} path={path} />}
    </>
  );
}

export const page: PageOf = { name: "files", title: "Files", group: "Data", view: Files };
