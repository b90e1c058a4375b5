import { signal } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { RequestError } from "../node";
import { Command, Notice } from "./pieces";

/** A confirmation dialog. */
export interface Confirmation {
  title: string;
  children: ComponentChildren;
  command: string;
  /** The label of the confirm button. */
  act: string;
  /** Returns the success message. */
  run: () => Promise<string>;
}

const requested = signal<Confirmation | undefined>(undefined);
const done = signal<string | undefined>(undefined);

export function request(question: Confirmation): void {
  requested.value = question;
}

/** Shows a toast. */
export function tell(text: string): void {
  done.value = text;
  setTimeout(() => {
    if (done.value === text) done.value = undefined;
  }, 6000);
}

export function Confirmations() {
  return (
    <>
      {requested.value && <Dialog question={requested.value} />}
      <div role="status">
        {done.value && (
          <div class="toast">
            {done.value}
            <button type="button" class="btn" onClick={() => (done.value = undefined)}>
              Close
            </button>
          </div>
        )}
      </div>
    </>
  );
}

function Dialog({ question }: { question: Confirmation }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [busy, setBusy] = useState(false);
  const [failure, setFailure] = useState<string>();
  useEffect(() => dialog.current?.showModal(), []);

  function close(): void {
    requested.value = undefined;
  }
  async function run(): Promise<void> {
    setBusy(true);
    try {
      const said = await question.run();
      close();
      tell(said);
    } catch (e) {
      setFailure((e as RequestError).message);
      setBusy(false);
    }
  }
  return (
    <dialog ref={dialog} aria-labelledby="question" onClose={close}>
      <h2 id="question">{question.title}</h2>
      <p>{question.children}</p>
      <Command text={question.command} />
      {failure && <Notice state="bad">{failure}</Notice>}
      <footer>
        <button type="button" class="btn" autofocus onClick={close}>
          Cancel
        </button>
        <button type="button" class="btn go" disabled={busy} onClick={run}>
          {question.act}
        </button>
      </footer>
    </dialog>
  );
}
