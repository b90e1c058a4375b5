import { say } from "@console/text";

export function took(seconds: number | undefined): string {
  return seconds === undefined ? "" : say(seconds, "s");
}

const MANY = 0.1;
const SOME = 0.005;

export function ErrorShare({ share }: { share: number }) {
  const tone = share > MANY ? "is-bad" : share > SOME ? "is-warn" : undefined;
  return <span class={tone}>{(share * 100).toFixed(2)} %</span>;
}
