import { useRef, useState } from "preact/hooks";
import type { KafkaMessages as MessagePage, Message } from "@console/api";
import { get, pathOf } from "@console/node";
import { Command, Empty, Facts, Search, Section } from "@console/pieces/pieces";
import { type Column, Listing } from "@console/pieces/table";
import { useDebounced, usePolled } from "@console/request";
import { exactly, shell } from "@console/text";

const TAIL_INTERVAL = 1000;
const SHOWN = 100;
const PREVIEW_LENGTH = 160;

const preview = (text: string | null) =>
  text === null ? <span class="dim">null</span> : <code>{text.length > PREVIEW_LENGTH ? `${text.slice(0, PREVIEW_LENGTH)}…` : text}</code>;

const COLUMNS: Column<Message>[] = [
  { title: "Offset", cell: (row) => row.offset },
  { title: "Partition", class: "n", cell: (row) => row.partition },
  { title: "Time", class: "mid", cell: (row) => new Date(row.timestamp).getTime() >= 0 && exactly(row.timestamp) },
  { title: "Key", class: "name", cell: (row) => preview(row.key) },
  { title: "Value", class: "name", cell: (row) => preview(row.value) },
];

const details = (message: Message) => (
  <>
    <pre>{message.value}</pre>
    {message.truncated && <p class="note">The message is truncated.</p>}
    <Facts facts={Object.entries(message.headers)} />
  </>
);

/** A topic's committed messages, the newest first. */
export function Messages({ topic }: { topic: string }) {
  const [typed, setTyped] = useState("");
  const [before, setBefore] = useState("");
  const [following, setFollowing] = useState(false);
  const search = useDebounced(typed, 400);
  const last = useRef<{ signal: AbortSignal; page: MessagePage } | undefined>(undefined);

  async function load(signal: AbortSignal): Promise<MessagePage> {
    // The polls of one live tail share their signal.
    const earlier = last.current?.signal === signal ? last.current.page : undefined;
    const page = await get<MessagePage>(`${pathOf("topics", topic)}/messages`, { search, before, after: earlier?.newer }, signal);
    page.messages = [...page.messages, ...(earlier?.messages ?? [])].slice(0, SHOWN);
    last.current = { signal, page };
    return page;
  }
  const requested = usePolled(`${before} ${search}`, load, following ? TAIL_INTERVAL : 0);
  const older = following ? "" : (requested.value?.older ?? "");

  function change(text: string, live: boolean): void {
    setBefore("");
    setTyped(text);
    setFollowing(live);
  }
  return (
    <Section title={topic} about="committed messages, newest first" end={following && <span class="live">live</span>}>
      <div class="bar">
        <Search name="Search messages" hint="Key or value contains…" value={typed} change={(text) => change(text, following)} />
        <button type="button" class="btn" onClick={() => change(typed, !following)}>
          {following ? "Pause" : "Live tail"}
        </button>
        <button type="button" class="btn" disabled={!before} onClick={() => setBefore("")}>
          Newest
        </button>
        <button type="button" class="btn" disabled={!older} onClick={() => setBefore(older)}>
          Older
        </button>
      </div>
      {requested.value?.incomplete && <p class="note is-warn">Reading timed out, so messages are missing.</p>}
      <Listing
        name="Messages"
        requested={requested}
        columns={COLUMNS}
        rows={(page) => page.messages}
        id={(row) => `${row.partition}/${row.offset}`}
        more={details}
        empty={<Empty title="No messages">{older && "There are older messages that were not searched."}</Empty>}
      />
      <Command text={`meridian kafka topic consume ${shell(topic)}`} />
    </Section>
  );
}
