import meridian from "./index.js";

export default () => meridian.start();
