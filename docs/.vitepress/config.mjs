// The documentation as a static site. The same files are read in the repository, so this adapts the site to them.
import { readFileSync } from "node:fs";
import { posix } from "node:path";
import { defineConfig } from "vitepress";

// Where the repository's other files can be read, such as https://example.org/meridian/blob/main. Without it they are not linked.
const sourceUrl = process.env.SOURCE_URL;

const withIndex = (path) => path.replace(/README\.md/, "index.md");

// The sidebar has the headings and the links of the first page.
const sidebar = readFileSync(new URL("../README.md", import.meta.url), "utf8")
  .split(/^## /m)
  .slice(1)
  .map((section, index) => ({
    text: section.split("\n")[0],
    collapsed: index > 0,
    items: [...section.matchAll(/^- \[(.*)\]\((.*)\)$/gm)].map(([, text, path]) => ({ text, link: `/${withIndex(path)}` })),
  }));

function adaptLinks(state) {
  for (const { children } of state.tokens) {
    children?.forEach((token, index) => {
      const target = token.type === "link_open" && token.attrGet("href");
      if (!target || /^([a-z]+:|#)/.test(target)) return;
      const path = posix.join("docs", posix.dirname(state.env.relativePath), target);
      if (/^docs\/.*\.md(#|$)/.test(path)) {
        token.attrSet("href", withIndex(target));
      } else if (sourceUrl) {
        token.attrSet("href", `${sourceUrl}/${path}`);
      } else {
        const end = children.find((each, at) => at > index && each.type === "link_close");
        token.type = end.type = "text";
      }
    });
  }
}

export default defineConfig({
  title: "Meridian",
  description: "One package per machine to run a service in several regions",
  base: process.env.BASE_PATH ?? "/",
  outDir: "../target/site",
  cacheDir: "../target/site-cache",
  rewrites: withIndex,
  ignoreDeadLinks: "localhostLinks",
  markdown: {
    // Angle brackets and braces are text in these files, and the anchors are those of the repository's viewer.
    html: false,
    attrs: { disable: true },
    anchor: { slugify: (heading) => heading.toLowerCase().replace(/[^\p{L}\p{N}_ -]/gu, "").replaceAll(" ", "-") },
    config(markdown) {
      markdown.core.ruler.before("normalize", "comments", (state) => (state.src = state.src.replace(/^<!--.*-->$/gm, "")));
      markdown.core.ruler.push("links", adaptLinks);
      markdown.renderer.rules.code_inline = (tokens, index) => `<code v-pre>${markdown.utils.escapeHtml(tokens[index].content)}</code>`;
    },
  },
  themeConfig: { sidebar, search: { provider: "local" }, outline: [2, 3] },
});
