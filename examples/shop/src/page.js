const escape = (text) => text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);

export const euros = (cents) => `€${(cents / 100).toFixed(2)}`;

const card = ({ id, name, cents }) => `
  <article>
    <img src="/assets/${escape(id)}.svg" alt="">
    <h2>${escape(name)}</h2>
    <p>${euros(cents)}</p>
    <label>In the cart <input name="${escape(id)}" type="number" min="0" max="99" value="0"></label>
  </article>`;

/** The same for all customers, so that the CDN can store it. Its script loads the cart. */
export const page = (products) => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Navigation supplies</title>
<link rel="icon" href="/assets/compass.svg">
<link rel="stylesheet" href="/assets/shop.css">
<script type="module" src="/assets/shop.js"></script>
<header><h1>Navigation supplies</h1><p id="region"></p></header>
<form>
  <main>${products.map(card).join("")}</main>
  <footer><button>Place order</button> <output></output> <a id="invoice" hidden>Invoice</a></footer>
</form>`;
