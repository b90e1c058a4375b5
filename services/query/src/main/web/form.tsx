import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { tell } from "@console/pieces/confirm";
import { Notice } from "@console/pieces/pieces";

interface SaveProps {
  name: string;
  save: (name: string, fields: FormData) => Promise<void>;
  children?: ComponentChildren;
}

/** Asks for a name, beside further fields. */
export function SaveForm({ name, save, children }: SaveProps) {
  const [error, setError] = useState("");
  function submit(event: SubmitEvent): void {
    event.preventDefault();
    const fields = new FormData(event.currentTarget as HTMLFormElement);
    const chosen = String(fields.get("name"));
    setError("");
    save(chosen, fields).then(
      () => tell(`Saved "${chosen}".`),
      (failure: Error) => setError(failure.message),
    );
  }
  return (
    <form onSubmit={submit}>
      <div class="bar">
        {children}
        <input class="field" name="name" aria-label="Name" placeholder="Name" defaultValue={name} required />
        <button type="submit" class="btn">
          Save
        </button>
      </div>
      {error && <Notice state="bad">{error}</Notice>}
    </form>
  );
}
